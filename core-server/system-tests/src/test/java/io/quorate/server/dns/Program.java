package io.quorate.server.dns;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Another program, whose output goes to a file. Closing kills it. */
final class Program implements AutoCloseable {
  private final Path output;
  private final Process process;

  Program(Path directory, List<String> command) throws IOException {
    output = Files.createTempFile(directory, "program", ".log");
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
  }

  /** Waits for the end of the program, and returns its exit code. */
  int await() {
    return process.onExit().join().exitValue();
  }

  String output() {
    try {
      return Files.readString(output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
