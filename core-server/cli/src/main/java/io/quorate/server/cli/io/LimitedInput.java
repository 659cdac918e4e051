package io.quorate.server.cli.io;

import io.quorate.data.internal.DataLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads input up to the size of a znode's data, and refuses larger input without reading it. */
public final class LimitedInput {
  private LimitedInput() {}

  /** Reads a file that the user has named. */
  public static byte[] read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, file.toString());
    } catch (IOException e) {
      throw new CommandFailure(ExitCodes.USAGE, file + ": " + FailureMessages.reason(e));
    }
  }

  public static byte[] readStandardInput(CliContext context) throws IOException {
    return read(context.in(), "standard input");
  }

  /**
   * @param name of the input, for the message
   */
  public static byte[] read(InputStream in, String name) throws IOException {
    byte[] data = in.readNBytes(DataLimits.DATA_BYTES_MAX + 1);
    requireFit(name, data.length);
    return data;
  }

  public static void requireFit(String name, long bytes) {
    if (bytes > DataLimits.DATA_BYTES_MAX) {
      throw new CommandFailure(
          "%s is too large. The limit is 1 MiB (%d bytes). Nothing was changed."
              .formatted(TextTable.printable(name), DataLimits.DATA_BYTES_MAX));
    }
  }
}
