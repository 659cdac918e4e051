package io.quorate.server.process;

import java.io.IOException;

/** What a process is told by the operating system. */
public enum Signal {
  /** It is not scheduled any more; its clocks and its connections go on without it. */
  STOP,
  /** It goes on. */
  CONT,
  /** It is asked to end. */
  TERM,
  /** It ends at once. */
  KILL;

  /** Does nothing to a process that is gone. */
  public void send(long pid) throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-" + name(), Long.toString(pid))
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }
}
