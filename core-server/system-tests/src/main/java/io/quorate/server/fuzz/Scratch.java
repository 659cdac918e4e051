package io.quorate.server.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary directory for the files of a target. */
final class Scratch {
  private final Path directory;

  Scratch() {
    try {
      directory = Files.createTempDirectory("fuzz");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    directory.toFile().deleteOnExit();
  }

  Path directory() {
    return directory;
  }

  /** Writes a file. Each character of the text stands for one byte. */
  Path write(String name, String text) {
    Path file = directory.resolve(name);
    file.toFile().deleteOnExit();
    try {
      return Files.writeString(file, text, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
