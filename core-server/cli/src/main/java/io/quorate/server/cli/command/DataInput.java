package io.quorate.server.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.LimitedInput;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of a command that writes: a path, and data as text or in a file. */
public final class DataInput {
  @Parameters(index = "0", paramLabel = "PATH")
  private String path = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DATA",
      description = "Data as text (UTF-8).")
  private @Nullable String text;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the data from a file; - for standard input.")
  private @Nullable String file;

  public byte[] required(CliContext context) throws IOException {
    byte[] data = read(context);
    if (data == null) {
      throw new IllegalArgumentException("DATA or --file is missing");
    }
    return data;
  }

  /** Returns null if the command line has no data. */
  public byte @Nullable [] read(CliContext context) throws IOException {
    if (text != null && file != null) {
      throw new IllegalArgumentException("data is given twice, as DATA and by --file");
    }
    if (text != null) {
      return text.getBytes(UTF_8);
    }
    if (file == null) {
      return null;
    }
    return file.equals("-")
        ? LimitedInput.readStandardInput(context)
        : LimitedInput.read(Path.of(file));
  }

  public String path() {
    return path;
  }
}
