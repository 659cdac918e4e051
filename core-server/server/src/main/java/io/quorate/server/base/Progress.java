package io.quorate.server.base;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Receives the progress of a long task, which consists of phases. */
public interface Progress {
  /** For a task that nobody watches. */
  Progress NONE = (phase, unit) -> (done, total) -> {};

  /** The unit of amounts that are shown as KiB or MiB. */
  String BYTES = "bytes";

  /** The total of a phase whose size is not known in advance. */
  long UNKNOWN = -1;

  /** Receives the amounts of one phase. It is cheap enough to call for each item. */
  interface Meter {
    void update(long done, long total);
  }

  /**
   * Begins a phase, and ends the previous one.
   *
   * @param phase what the task does or waits for, such as "Reading monday.backup"
   * @param unit what the phase counts, in the plural
   */
  Meter begin(String phase, String unit);

  /** Opens a file, and begins a phase that counts the bytes read from it. */
  default InputStream open(Path file) throws IOException {
    long size = Files.isRegularFile(file) ? Files.size(file) : UNKNOWN;
    return reading(Files.newInputStream(file), file.toString(), size);
  }

  /** Begins a phase that counts the bytes read from a stream. */
  default InputStream reading(InputStream stream, String name, long size) {
    Meter meter = begin("Reading " + name, BYTES);
    return new FilterInputStream(stream) {
      private long done;

      @Override
      public int read() throws IOException {
        int value = in.read();
        count(value < 0 ? 0 : 1);
        return value;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int read = in.read(bytes, offset, length);
        count(Math.max(0, read));
        return read;
      }

      private void count(int bytes) {
        done += bytes;
        meter.update(done, size);
      }
    };
  }
}
