package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** A command in a pseudo-terminal, which {@code script} of util-linux provides. */
public final class Terminal implements AutoCloseable {
  public static final String CTRL_C = "\003";

  public final Process process;
  private final Path screen;

  /** The length of the output that was expected so far. */
  private int seen;

  public Terminal(Path home, String... args) throws IOException {
    String words =
        CommandRun.process(args).command().stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    screen = home.resolve("screen");
    // A build in the background ignores SIGINT, and its children would inherit that.
    String command =
        "stty cols 120 rows 40; trap : INT; env --default-signal=INT "
            + words
            + "; code=$?; stty -a >\"$HOME/settings\"; exit $code";
    ProcessBuilder builder = new ProcessBuilder("script", "-qefc", command, "/dev/null");
    builder.environment().put("HOME", home.toString());
    builder.environment().put("SHELL", "/bin/sh");
    builder.environment().put("TERM", "xterm");
    process = builder.redirectErrorStream(true).redirectOutput(screen.toFile()).start();
  }

  public void type(String keys) throws IOException {
    process.getOutputStream().write(keys.getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  public void expect(String text) {
    Await.until(() -> text + " in " + output(), () -> output().indexOf(text, seen) >= 0);
    seen = output().indexOf(text, seen) + text.length();
  }

  /** Returns the settings that the command has left in the terminal. */
  public String settings() throws IOException {
    return Files.readString(screen.resolveSibling("settings"));
  }

  public String output() {
    try {
      return new String(Files.readAllBytes(screen), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }
}
