package io.quorate.server.cli.command;

import io.quorate.data.internal.ZnodePath;

/** The state of {@code quorate shell} that its commands read and change. */
public final class ShellState {
  private String directory = ZnodePath.ROOT;
  private boolean ended;

  /** Returns the znode at which relative paths begin. */
  public String directory() {
    return directory;
  }

  public void setDirectory(String directory) {
    this.directory = directory;
  }

  /** Ends the shell after the current command. */
  public void end() {
    ended = true;
  }

  public boolean hasEnded() {
    return ended;
  }
}
