package io.quorate.recipes.torture;

import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.Kind;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The history file of one process. Each entry reaches the operating system before the call returns,
 * so a killed process loses none. Thread-safe.
 */
final class HistoryFile implements AutoCloseable {
  private static final String SUFFIX = ".history";

  private final FileOutputStream out;

  HistoryFile(Path directory, String name) throws IOException {
    out = new FileOutputStream(path(directory, name).toFile(), true);
  }

  static Path path(Path directory, String name) {
    return directory.resolve(name + SUFFIX);
  }

  /** Appends an entry with the current time. */
  void note(String who, Kind kind, String subject, long token, long value, String text) {
    write(new Entry(System.nanoTime(), who, kind, subject, token, value, text));
  }

  void write(Entry entry) {
    byte[] line = (entry.line() + "\n").getBytes(StandardCharsets.UTF_8);
    try {
      synchronized (this) {
        out.write(line);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the history of this process can't be written", e);
    }
  }

  /** Merges all histories below {@code directory}, sorted by time. */
  static List<Entry> readAll(Path directory) throws IOException {
    List<Entry> all = new ArrayList<>();
    List<Path> files;
    try (Stream<Path> found = Files.list(directory)) {
      files = found.filter(file -> file.toString().endsWith(SUFFIX)).sorted().toList();
    }
    for (Path file : files) {
      try (BufferedReader lines = Files.newBufferedReader(file)) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          Entry entry = Entry.parse(line);
          if (entry != null) {
            all.add(entry);
          }
        }
      }
    }
    all.sort(Comparator.comparingLong(Entry::nanos));
    return all;
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
