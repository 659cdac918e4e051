package io.quorate.server.storage.file;

import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Reads or writes a file from its beginning. Closing a stream does not close the file. */
final class FileStreams {
  private FileStreams() {}

  /** Returns a stream that continues after its end if the file grows. */
  static InputStream reading(Disk.File file) {
    return new InputStream() {
      private long position;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
          return 0;
        }
        int count = file.read(position, ByteBuffer.wrap(bytes, offset, length));
        position += count;
        return count == 0 ? -1 : count;
      }

      @Override
      public int available() throws IOException {
        return (int) Math.min(Integer.MAX_VALUE, file.length() - position);
      }
    };
  }

  /** Returns a stream whose {@code flush} syncs the file. */
  static OutputStream writing(Disk.File file) {
    return new OutputStream() {
      private long position;

      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        file.write(position, ByteBuffer.wrap(bytes, offset, length));
        position += length;
      }

      @Override
      public void flush() throws IOException {
        file.sync();
      }
    };
  }
}
