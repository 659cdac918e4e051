package io.quorate.samples.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs several clients concurrently. Each runs one operation at a time. */
final class Crowd {
  /** Does one operation. */
  @FunctionalInterface
  interface Operation {
    void run() throws Exception;
  }

  private Crowd() {}

  /** Repeats each operation in its own thread for about {@code nanos}. */
  static Measured run(long nanos, List<? extends Operation> operations) throws Exception {
    return run(nanos, 1, operations);
  }

  /** Repeats each operation for about {@code nanos}, and at least so many times. */
  static Measured run(long nanos, int times, List<? extends Operation> operations)
      throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(operations.size());
    try {
      List<Recorder> recorders = new ArrayList<>();
      List<Future<?>> running = new ArrayList<>();
      long start = System.nanoTime();
      for (Operation operation : operations) {
        Recorder recorder = new Recorder();
        recorders.add(recorder);
        running.add(
            threads.submit(
                () -> {
                  for (long i = 0; i < times || System.nanoTime() - start < nanos; i++) {
                    long begun = System.nanoTime();
                    operation.run();
                    recorder.add(begun);
                  }
                  return null;
                }));
      }
      for (Future<?> each : running) {
        each.get();
      }
      return Recorder.together(recorders, System.nanoTime() - start);
    } finally {
      threads.shutdown();
    }
  }
}
