package io.quorate.server.process;

import java.io.IOException;

/** The POSIX signals that tests send to processes. */
public enum Signal {
  /** Pauses the process. Its clocks keep running and its connections stay open. */
  STOP,
  /** Resumes the process. */
  CONT,
  /** Asks the process to end. */
  TERM,
  /** Ends the process at once. */
  KILL;

  /** Does nothing to a process that is gone. */
  public void send(long pid) throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-" + name(), Long.toString(pid))
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }
}
