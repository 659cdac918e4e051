package io.quorate.server.cli.io;

import io.quorate.server.config.Platform;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Standard output that keeps the reason of a failed write. A {@link PrintStream} hides it. */
public final class StandardOutput extends OutputStream {
  /** The bits of a file's mode that hold its type, and two of the types. */
  private static final int TYPE = 0xF000;

  private static final int PIPE = 0x1000;
  private static final int SOCKET = 0xC000;

  private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);
  private volatile @Nullable IOException failure;

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Returns the exit code of a command that has ended.
   *
   * @param exitCode the result of the command, which counts if all output was written
   * @param err gets the reason, unless the reader has closed the pipe
   */
  public int exitCode(int exitCode, PrintStream err) {
    IOException reason = failure;
    if (reason == null) {
      return exitCode;
    }
    if (isPipe()) {
      return ExitCodes.CLOSED_PIPE;
    }
    err.println("quorate: can't write to standard output: " + reason.getMessage());
    return ExitCodes.OUTPUT;
  }

  /** The type of the file tells a closed pipe in every locale, the text of the failure does not. */
  private static boolean isPipe() {
    if (Platform.isWindows()) {
      return false; // Java cannot find the type there
    }
    try {
      int type = (int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & TYPE;
      return type == PIPE || type == SOCKET;
    } catch (IOException e) {
      return false;
    }
  }
}
