package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Workload.Group;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Workloads in which the threads of one Python process take locks at a follower. */
final class PythonWorkloads {
  /** Relative to the checkout, like the library. */
  private static final Path PROGRAM =
      Path.of("samples", "benchmark", "src", "main", "python", "locks.py");

  private static final Path LIBRARY = Path.of("recipes", "python", "src");

  private PythonWorkloads() {}

  static List<Workload> all() {
    return List.of(
        workload("python-new", "a new name each time, 32 threads", 32, "new"),
        workload("python-32", "one lock, 32 threads", 32, "same"),
        workload("python-one", "one lock, one thread", 1, "same"));
  }

  private static Workload workload(String id, String title, int threads, String names) {
    return new Workload(Group.PYTHON, id, "Python: " + title, round -> run(round, threads, names));
  }

  private static Measured run(Round round, int threads, String names)
      throws IOException, InterruptedException {
    ProcessBuilder command =
        new ProcessBuilder(
                System.getenv().getOrDefault("PYTHON", "python3"),
                "-B",
                PROGRAM.toString(),
                round.side() == Side.KAZOO ? "kazoo" : "quorate",
                round.coordinator().servers().get(0),
                round.lockPath(),
                Integer.toString(threads),
                names,
                Double.toString(round.nanos() / 1e9))
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    command.environment().put("PYTHONPATH", LIBRARY.toString());
    Process python = command.start();
    String line = new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (python.waitFor() != 0) {
      throw new IOException(PROGRAM + " has failed with the code " + python.exitValue());
    }
    long[] nanos = Arrays.stream(line.strip().split(" ", -1)).mapToLong(Long::parseLong).toArray();
    Recorder recorder = new Recorder();
    Arrays.stream(nanos).skip(1).forEach(latency -> recorder.add(0, latency));
    return Recorder.together(List.of(recorder), nanos[0]);
  }
}
