package io.quorate.server.cli.io;

import io.quorate.text.SavedText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.util.Objects;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.terminal.spi.SystemStream;
import org.jline.terminal.spi.TerminalProvider;

/** Reads a password or another secret. Only its users load JLine. */
public final class SecretInput {
  private SecretInput() {}

  /** Asks for a secret without an echo, or reads all of standard input. */
  public static String read(CliContext context, String prompt) throws IOException {
    if (context.terminal()) {
      char[] typed = Objects.requireNonNull(System.console()).readPassword("%s", prompt);
      return typed == null ? "" : new String(typed);
    }
    // Java has no console in $(quorate config encrypt), where the output is a pipe.
    if (context.errIsTerminal().getAsBoolean()
        && TerminalProvider.load("exec").isSystemStream(SystemStream.Input)) {
      try (Terminal tty =
          TerminalBuilder.builder()
              .systemOutput(TerminalBuilder.SystemOutput.SysErr)
              .graphemeCluster(false)
              .build()) {
        return LineReaderBuilder.builder()
            .terminal(tty)
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .build()
            .readLine(prompt, '\0');
      } catch (UserInterruptException | EndOfFileException e) {
        return "";
      }
    }
    try {
      return SavedText.decodeUnicode(LimitedInput.readStandardInput(context));
    } catch (CharacterCodingException e) {
      throw new CommandFailure("expected UTF-8 on standard input, found other bytes");
    }
  }
}
