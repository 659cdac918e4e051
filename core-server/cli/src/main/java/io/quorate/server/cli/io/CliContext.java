package io.quorate.server.cli.io;

import io.quorate.server.config.Environment;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.function.BooleanSupplier;

/**
 * The streams, environment variables and signals of the process.
 *
 * @param out for results only
 * @param err for errors and hints
 * @param in data; its end also stops the servers of {@code quorate ensemble}
 * @param terminal whether {@code in} and {@code out} are a terminal
 * @param errIsTerminal takes a moment, so only commands that prompt for a secret ask
 * @param stop for commands that run until they are stopped
 */
public record CliContext(
    PrintStream out,
    PrintStream err,
    InputStream in,
    Environment environment,
    boolean terminal,
    BooleanSupplier errIsTerminal,
    StopSignal stop) {

  /** Prints that a long command begins a phase, such as "Reading monday.backup". */
  public void printPhase(String phase) {
    err.println(TextTable.printable(phase) + "...");
  }

  /** Returns the default of {@code --connect}. */
  public String connect() {
    String servers = environment.get("QUORATE_CONNECT");
    return servers.isEmpty() ? "127.0.0.1:2181" : servers;
  }

  /** Returns the credential that is used if no option gives one; can be empty. */
  public String auth() {
    return environment.get("QUORATE_AUTH");
  }

  /** Returns the file with the token that is used if no option gives a credential; can be empty. */
  public String tokenFile() {
    return environment.get("QUORATE_TOKEN_FILE");
  }

  /** Returns the default of {@code --tls}; can be empty. */
  public String tls() {
    return environment.get("QUORATE_TLS");
  }
}
