package io.quorate.server.cli.io;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.EnumSet;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.ControlChar;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Terminal;
import org.jline.utils.NonBlockingReader;

/** Reads the key q without Enter. Closing restores the settings of the terminal. */
public final class QuitKey implements AutoCloseable {
  private final Terminal terminal;
  private final Attributes before;

  public QuitKey(Terminal terminal) {
    this.terminal = terminal;
    before = terminal.getAttributes();
    Attributes singleKeys = new Attributes(before);
    singleKeys.setLocalFlags(EnumSet.of(LocalFlag.ICANON, LocalFlag.ECHO), false);
    singleKeys.setControlChar(ControlChar.VMIN, 1);
    terminal.setAttributes(singleKeys);
  }

  /** Waits for q. Returns false after {@code atMost}, or after another key. */
  public boolean await(Duration atMost) throws IOException {
    try {
      int key = terminal.reader().read(atMost.toMillis());
      return key == 'q' || key == 'Q' || key == NonBlockingReader.EOF;
    } catch (InterruptedIOException e) {
      return true; // Ctrl-C in the shell
    }
  }

  @Override
  public void close() {
    terminal.setAttributes(before);
  }
}
