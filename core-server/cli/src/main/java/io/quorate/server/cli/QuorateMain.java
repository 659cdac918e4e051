package io.quorate.server.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** The main class of the distribution's {@code bin/quorate}. */
public final class QuorateMain {
  private static final String CONNECT_DEFAULT = "127.0.0.1:2181";

  private QuorateMain() {}

  public static void main(String[] args) {
    StandardOutput stdout = new StandardOutput();
    PrintStream out = utf8(stdout);
    PrintStream err = utf8(new FileOutputStream(FileDescriptor.err));
    String connect = System.getenv("QUORATE_CONNECT");
    String auth = System.getenv("QUORATE_AUTH");
    String tls = System.getenv("QUORATE_TLS");
    StopSignal stop = new StopSignal();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> onShutdown(stop, out, err), "stop"));

    CliContext context =
        new CliContext(
            out,
            err,
            System.in,
            connect == null || connect.isBlank() ? CONNECT_DEFAULT : connect,
            auth == null ? "" : auth.strip(),
            tls == null ? "" : tls.strip(),
            System.getenv().getOrDefault("HOME", ""),
            System.console() != null,
            stop);
    int result = new Cli(new QuorateCommand(context), args).run();
    out.flush();
    // A server that is asked to end may find that the reader of its output has ended first.
    int exitCode = stop.isRequested() ? result : stdout.exitCode(result, err);
    err.flush();
    stop.finished(exitCode);
    System.exit(exitCode);
  }

  /** Writes UTF-8 on every platform, and each line at once. */
  private static PrintStream utf8(OutputStream stream) {
    return new PrintStream(stream, true, StandardCharsets.UTF_8);
  }

  /**
   * Runs when the process ends for whatever reason. After a signal, the exit code of the JVM would
   * be 128 + its number. A command that has closed its resources gives its own instead.
   */
  private static void onShutdown(StopSignal stop, PrintStream out, PrintStream err) {
    if (!stop.isArmed()) {
      return;
    }
    int exitCode = ExitCodes.INTERNAL;
    try {
      exitCode = stop.requestAndAwait(StopSignal.CLOSE_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (stop.isArmed()) {
      err.println(
          "quorate: not closed within " + StopSignal.CLOSE_MAX.toSeconds() + " s, ending anyway");
    }
    out.flush();
    err.flush();
    Runtime.getRuntime().halt(exitCode);
  }
}
