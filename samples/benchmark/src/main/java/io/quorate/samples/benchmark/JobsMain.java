package io.quorate.samples.benchmark;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Task;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.RecurringJob;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * One process of {@link JobWorkloads}. Its arguments are a server and the folder of the jobs. It
 * prints {@code PLANNED_MILLIS LATE_MILLIS PATH} for each run, and ends when its standard input
 * closes.
 */
final class JobsMain {
  private JobsMain() {}

  public static void main(String... args) throws IOException {
    PrintStream runs = System.out;
    System.setOut(System.err);
    Task<JobRun, Exception> task =
        run -> {
          long plannedMillis = run.plannedTime().toEpochMilli();
          runs.println(
              plannedMillis
                  + " "
                  + (System.currentTimeMillis() - plannedMillis)
                  + " "
                  + run.path());
        };
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try (QuorateClient client = QuorateClient.connect(args[0])) {
      List<RecurringJob> jobs = new ArrayList<>();
      for (int i = 0; i < JobWorkloads.JOBS; i++) {
        String path = args[1] + "/" + i;
        jobs.add(
            Quorate.on(client).job(path, JobWorkloads.PERIOD, thread, task).catchUp(100).start());
      }
      System.in.readAllBytes();
      jobs.stream().map(RecurringJob::closeAsync).toList().forEach(CompletableFuture::join);
    } finally {
      thread.shutdown();
    }
  }
}
