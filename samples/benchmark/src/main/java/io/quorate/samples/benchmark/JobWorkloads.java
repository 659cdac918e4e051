package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Measures how late scheduled jobs begin if all of them are due at the same moment. */
final class JobWorkloads {
  static final int JOBS = 1_000;
  static final Duration PERIOD = Duration.ofSeconds(3);

  private static final int PROCESSES = 3;
  private static final int PERIODS = 10;

  /** Follows the first run of the last job. It does not count, because the JVMs still compile. */
  private static final Duration WARM_UP = Duration.ofSeconds(90);

  private JobWorkloads() {}

  static List<Workload> all() {
    return List.of(
        new Workload(
            Workload.Group.JOBS, "jobs-1000", "start 1,000 jobs at once", JobWorkloads::run));
  }

  private static Measured run(Round round) throws IOException, InterruptedException {
    Set<String> begun = ConcurrentHashMap.newKeySet();
    AtomicLong fromMillis = new AtomicLong(Long.MAX_VALUE);
    Recorder recorder = new Recorder();
    CountDownLatch left = new CountDownLatch(JOBS * PERIODS);
    Consumer<String> onRun =
        line -> {
          String[] fields = line.split(" ", -1);
          if (begun.add(fields[2]) && begun.size() == JOBS) {
            fromMillis.compareAndSet(
                Long.MAX_VALUE, System.currentTimeMillis() + WARM_UP.toMillis());
          }
          long sinceMillis = Long.parseLong(fields[0]) - fromMillis.get();
          if (sinceMillis >= 0 && sinceMillis < PERIODS * PERIOD.toMillis()) {
            synchronized (recorder) {
              if (left.getCount() == JOBS * PERIODS) {
                round.prepared();
              }
              recorder.add(
                  0, TimeUnit.MILLISECONDS.toNanos(Math.max(0, Long.parseLong(fields[1]))));
              left.countDown();
            }
          }
        };
    List<String> servers = round.coordinator().servers();
    List<Process> processes = new ArrayList<>();
    try {
      for (int i = 0; i < PROCESSES; i++) {
        Process process = start(servers.get(i % servers.size()), "/jobs/" + round.name());
        processes.add(process);
        new Thread(() -> process.inputReader(UTF_8).lines().forEach(onRun), "runs").start();
      }
      if (!left.await(5, TimeUnit.MINUTES)) {
        throw new IllegalStateException(
            "%d jobs have begun, and %d periods have not run."
                .formatted(begun.size(), left.getCount()));
      }
      synchronized (recorder) {
        return recorder.measured();
      }
    } finally {
      for (Process process : processes) {
        Ensemble.end(process);
      }
    }
  }

  private static Process start(String server, String folder) throws IOException {
    String java = ProcessHandle.current().info().command().orElse("java");
    String classPath = ManagementFactory.getRuntimeMXBean().getClassPath();
    return new ProcessBuilder(
            java, Side.LOGGING, "-cp", classPath, JobsMain.class.getName(), server, folder)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }
}
