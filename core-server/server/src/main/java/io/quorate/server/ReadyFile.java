package io.quorate.server;

import io.quorate.server.threads.Worker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Writes {@code admin.ready.file} every second. A health check that reads it needs no JVM, no
 * certificate and no knowledge of the ports. It must check that the file is new.
 */
final class ReadyFile implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Path file;
  private final Worker writer;

  /**
   * @throws UncheckedIOException if the file cannot be written
   */
  ReadyFile(Path file, int serverId) {
    this.file = file;
    write("the server is starting");
    writer = new Worker("quorate-" + serverId + "-ready-file");
  }

  void follow(Supplier<String> line) {
    writer.every(INTERVAL, () -> write(line.get()));
  }

  private void write(String line) {
    try {
      Path temporary = Files.writeString(Path.of(file + ".new"), line + "\n");
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(
          new IOException("admin.ready.file " + file + " cannot be written: " + e, e));
    }
  }

  @Override
  public void close() {
    writer.execute(() -> write("the server has stopped"));
    writer.finish(INTERVAL);
  }
}
