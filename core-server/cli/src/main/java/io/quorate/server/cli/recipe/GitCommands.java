package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.function.Consumer;

/** Runs Git in a folder. An {@link IOException} has the first line of Git's own message. */
record GitCommands(Path folder) {
  private static final int ERROR_BYTES_MAX = 4_096;

  /** Talks to a running command. */
  interface Dialogue<T> {
    T hold(InputStream output, OutputStream input) throws IOException;
  }

  /** Returns the output without its last line end. */
  String text(String... arguments) throws IOException, InterruptedException {
    return run((output, input) -> new String(output.readAllBytes(), UTF_8), arguments)
        .stripTrailing();
  }

  /** Passes on each record of a command with {@code -z} as it arrives. */
  void forEach(Consumer<String> action, String... arguments)
      throws IOException, InterruptedException {
    var unused =
        run(
            (output, input) -> {
              new Scanner(output, UTF_8).useDelimiter("\0").forEachRemaining(action);
              return true;
            },
            arguments);
  }

  boolean hasCommit(String id) throws IOException, InterruptedException {
    return id.matches("\\p{XDigit}{40,64}")
        && !text("rev-list", "-1", "--ignore-missing", id, "--").isEmpty();
  }

  <T> T run(Dialogue<T> dialogue, String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("git", "--no-optional-locks", "-c", "core.fsmonitor=false"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    // In a Git hook, these can name another repository.
    List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE").forEach(builder.environment()::remove);
    Path errors = Files.createTempFile("quorate-git", ".log");
    try {
      return await(builder.redirectError(errors.toFile()).start(), dialogue, errors);
    } finally {
      var unused = errors.toFile().delete();
    }
  }

  private static <T> T await(Process git, Dialogue<T> dialogue, Path errors)
      throws IOException, InterruptedException {
    try (InputStream output = new BufferedInputStream(git.getInputStream())) {
      T result;
      try (OutputStream input = git.getOutputStream()) {
        result = dialogue.hold(output, input);
      }
      if (git.waitFor() != 0) {
        try (InputStream message = Files.newInputStream(errors)) {
          String text = new String(message.readNBytes(ERROR_BYTES_MAX), UTF_8);
          throw new IOException(text.lines().findFirst().orElse("git has failed"));
        }
      }
      return result;
    } finally {
      git.destroy();
    }
  }
}
