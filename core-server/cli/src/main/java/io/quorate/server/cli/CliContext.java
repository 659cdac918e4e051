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
 * @param stop for commands that run until they are stopped
 */
record CliContext(
    PrintStream out,
    PrintStream err,
    InputStream in,
    String connect,
    String auth,
    String tls,
    StopSignal stop) {}
