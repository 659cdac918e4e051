package io.quorate.samples.clients;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A process that reads commands and prints answers line by line. */
public final class Program implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 60;

  /** Marks the end of the output. */
  private static final String END = "(it ended)";

  private final Process process;
  private final Writer input;
  private final BlockingQueue<String> output = new LinkedBlockingQueue<>();

  public Program(List<String> command) {
    try {
      process = new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new UncheckedIOException("can't start " + command, e);
    }
    input = new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8);
    Thread reader = new Thread(this::read, command.get(0) + "-output");
    reader.setDaemon(true);
    reader.start();
  }

  /**
   * Starts a Java program that is not on our own class path.
   *
   * @param directory has a POM whose dependencies are the class path, and the program's resources
   */
  public static Program ofPom(Path directory, String mainClass, String... arguments)
      throws InterruptedException {
    List<String> maven =
        List.of("mvn", "-B", "-f", directory.toString(), "dependency:build-classpath");
    String classPath;
    try (Program resolver = new Program(maven)) {
      resolver.awaitLine("Dependencies classpath:");
      classPath = resolver.awaitLine("").get(0);
    }
    List<String> command =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                directory + File.pathSeparator + classPath,
                mainClass));
    command.addAll(List.of(arguments));
    return new Program(command);
  }

  private void read() {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      lines.lines().forEach(output::add);
    } catch (IOException | UncheckedIOException e) {
      // The process was killed while it was writing.
      return;
    } finally {
      output.add(END);
    }
  }

  public void tell(String line) throws IOException {
    input.write(line + "\n");
    input.flush();
  }

  /** Waits for a line that contains {@code text}, and returns all lines up to it. */
  public List<String> awaitLine(String text) throws InterruptedException {
    List<String> heard = new ArrayList<>();
    while (true) {
      String line = output.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (line == null || line.equals(END)) {
        throw new AssertionError(
            "expected a line with '"
                + text
                + "', found "
                + (line == null ? "none for " + TIMEOUT_SECONDS + " s" : "the end")
                + " after:\n"
                + String.join("\n", heard));
      }
      heard.add(line);
      if (line.contains(text)) {
        return heard;
      }
    }
  }

  /** Waits for the end of the program, and returns the lines that were not returned before. */
  public List<String> awaitEnd() throws InterruptedException {
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("expected the end, found a running program after:\n" + output);
    }
    List<String> rest = new ArrayList<>();
    for (String line = output.take(); !line.equals(END); line = output.take()) {
      rest.add(line);
    }
    return rest;
  }

  /** Returns the exit code of a program that has ended. */
  public int exitCode() {
    return process.exitValue();
  }

  public long pid() {
    return process.pid();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
