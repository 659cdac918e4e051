package io.quorate.server.cli;

import java.io.InputStream;
import java.io.PrintStream;

/**
 * The streams, environment variables and signals of the process.
 *
 * @param out for results only
 * @param err for errors and hints
 * @param in data; its end also stops the servers of {@code quorate ensemble}
 * @param connect default of {@code --connect}
 * @param auth credential that is used without {@code --auth} and {@code --auth-file}; can be empty
 * @param tls default of {@code --tls}; can be empty
 * @param home the home directory of the user; can be empty
 * @param terminal whether {@code in} and {@code out} are a terminal
 * @param stop for commands that run until they are stopped
 */
record CliContext(
    PrintStream out,
    PrintStream err,
    InputStream in,
    String connect,
    String auth,
    String tls,
    String home,
    boolean terminal,
    StopSignal stop) {

  /** Returns the context for one command of a shell, with a stop signal of its own. */
  CliContext forCommand(InputStream input) {
    return new CliContext(out, err, input, connect, auth, tls, home, terminal, new StopSignal());
  }
}
