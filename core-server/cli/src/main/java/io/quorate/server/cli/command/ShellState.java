package io.quorate.server.cli.command;

import io.quorate.data.internal.ZnodePath;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/** The state of {@code quorate shell} that its commands read and change. */
public final class ShellState {
  private String directory = ZnodePath.ROOT;
  private boolean ended;
  private @Nullable Terminal terminal;

  /** Returns the znode at which relative paths begin. */
  public String directory() {
    return directory;
  }

  public void setDirectory(String directory) {
    this.directory = directory;
  }

  /** Returns the terminal; null with piped input. */
  public @Nullable Terminal terminal() {
    return terminal;
  }

  public void setTerminal(Terminal terminal) {
    this.terminal = terminal;
  }

  /** Ends the shell after the current command. */
  public void end() {
    ended = true;
  }

  public boolean hasEnded() {
    return ended;
  }
}
