package io.quorate.server.storage.file;

import io.quorate.server.base.Progress;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A stream that reports the bytes read from it as a phase of a long task. */
public final class MeteredInput extends FilterInputStream {
  private final Progress.Meter meter;
  private final long size;
  private long done;

  /**
   * Begins the phase.
   *
   * @param size in bytes, or {@link Progress#UNKNOWN}
   */
  public MeteredInput(InputStream stream, String name, long size, Progress progress) {
    super(stream);
    this.size = size;
    this.meter = progress.begin("Reading " + name, Progress.BYTES);
  }

  /** Opens a file, and begins the phase. */
  public static InputStream open(Path file, Progress progress) throws IOException {
    long size = Files.isRegularFile(file) ? Files.size(file) : Progress.UNKNOWN;
    return new MeteredInput(Files.newInputStream(file), file.toString(), size, progress);
  }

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
}
