package io.quorate.server.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of an ensemble.
 *
 * @param temporary whether {@link #close} deletes them
 */
record EnsembleDirectory(Path path, boolean temporary) {
  /** Opens a directory; null for a temporary one. */
  static EnsembleDirectory open(@Nullable Path given) {
    if (given != null) {
      return new EnsembleDirectory(given, false);
    }
    try {
      return new EnsembleDirectory(Files.createTempDirectory("quorate-ensemble-"), true);
    } catch (IOException e) {
      throw new UncheckedIOException("can't create a temporary directory", e);
    }
  }

  Path ofServer(int id) {
    return path.resolve("server-" + id);
  }

  /**
   * Returns free ports, and the same ones at each later start, because the data of the servers
   * contains them.
   */
  List<Integer> ports(int count) {
    Path file = path.resolve("ports");
    try {
      if (Files.exists(file)) {
        List<Integer> ports = Files.readAllLines(file).stream().map(Integer::valueOf).toList();
        if (ports.size() != count) {
          throw new IllegalArgumentException(
              "%s holds an ensemble of %d servers, not of %d"
                  .formatted(path, ports.size() / 2, count / 2));
        }
        return ports;
      }
      List<Integer> ports = FreePorts.find(count);
      Files.createDirectories(path);
      Files.write(file, ports.stream().map(String::valueOf).toList());
      return ports;
    } catch (IOException e) {
      throw new UncheckedIOException("can't use " + file, e);
    }
  }

  void close() {
    if (!temporary || !Files.exists(path)) {
      return;
    }
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("can't delete " + path, e);
    }
  }
}
