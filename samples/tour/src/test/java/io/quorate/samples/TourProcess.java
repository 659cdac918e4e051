package io.quorate.samples;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the tour as a user does, in a process and a directory of its own.
 *
 * <p>No other test may run at the same time. The tour has seven JVMs and sessions of 3 s, and a
 * server that starts on an overloaded machine pauses for longer than that.
 */
abstract class TourProcess {
  @TempDir private Path directory;

  record Outcome(int exitCode, String output) {}

  final Process start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", ManagementFactory.getRuntimeMXBean().getClassPath()));
    command.addAll(
        List.of("io.quorate.samples.tour.TourMain", "--dir", directory.resolve("tour").toString()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  final Outcome tour(String... arguments) throws IOException, InterruptedException {
    Process process = start(arguments);
    String output = readUntil(process, "no such line");
    return new Outcome(process.waitFor(), output);
  }

  /**
   * Returns the output up to a line that contains {@code last}, or all output if there is no such
   * line.
   */
  static String readUntil(Process process, String last) throws IOException {
    StringBuilder output = new StringBuilder();
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    String line = lines.readLine();
    while (line != null) {
      System.out.println(line);
      output.append(line).append('\n');
      line = line.contains(last) ? null : lines.readLine();
    }
    return output.toString();
  }
}
