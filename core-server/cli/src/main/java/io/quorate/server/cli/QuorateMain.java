package io.quorate.server.cli;

import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.StandardOutput;
import io.quorate.server.cli.io.StopSignal;
import io.quorate.server.config.Environment;
import io.quorate.server.config.Platform;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import org.jline.terminal.spi.SystemStream;
import org.jline.terminal.spi.TerminalProvider;

/** The main class of the distribution's {@code bin/quorate}. */
public final class QuorateMain {
  private static final List<String> LOG_LEVELS =
      List.of("OFF", "ERROR", "WARN", "INFO", "DEBUG", "TRACE");

  private QuorateMain() {}

  public static void main(String[] args) {
    disableNameCache();
    // Netty would initialize the flight recorder at the first connection, on the node thread.
    System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
    StandardOutput stdout = new StandardOutput();
    PrintStream out = utf8(stdout);
    PrintStream err = utf8(new FileOutputStream(FileDescriptor.err));
    checkLogLevel(err);
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> onUncaught(thread, failure, err));
    StopSignal stop = new StopSignal();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> onShutdown(stop, out, err), "stop"));

    CliContext context =
        new CliContext(
            out,
            err,
            System.in,
            Environment.ofProcess(),
            System.console() != null,
            QuorateMain::errIsTerminal,
            stop);
    int result = new Cli(new QuorateCommand(context), args).run(QuorateMain::chooseLogging);
    out.flush();
    // A server that is asked to end may find that the reader of its output has ended first.
    int exitCode = stop.isRequested() ? result : stdout.exitCode(result, err);
    err.flush();
    stop.finished(exitCode);
    System.exit(exitCode);
  }

  /** The exit codes of the JVM, 1 and 3, would look like a refusal or a difference. */
  private static void onUncaught(Thread thread, Throwable failure, PrintStream err) {
    boolean isCrash = failure instanceof OutOfMemoryError || thread.getName().equals("main");
    try {
      err.println("quorate: internal error in the thread " + thread.getName());
      failure.printStackTrace(err);
    } finally {
      if (isCrash) {
        Runtime.getRuntime().halt(ExitCodes.INTERNAL);
      }
    }
  }

  /**
   * The JVM caches addresses for 30 s and failures for 10 s, but a restarted container has a new
   * address at once. The cache reads these properties before its first use.
   */
  private static void disableNameCache() {
    Security.setProperty("networkaddress.cache.ttl", "0");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
  }

  private static String logLevel() {
    return System.getenv().getOrDefault("QUORATE_LOG", "").strip();
  }

  /** Logback would take an unknown level for DEBUG. */
  private static void checkLogLevel(PrintStream err) {
    String level = logLevel();
    if (!level.isEmpty() && !LOG_LEVELS.contains(level.toUpperCase(Locale.ROOT))) {
      err.println("quorate: QUORATE_LOG: expected one of " + LOG_LEVELS + ", found " + level);
      System.exit(ExitCodes.CONFIG);
    }
  }

  /** SLF4J reads these properties when it creates the first logger. */
  private static void chooseLogging(Traits command) {
    boolean runsServers = command.group() == Traits.Group.SERVERS && command.logs();
    if (!runsServers && logLevel().isEmpty()) {
      Class<?> provider = command.logs() ? LateLogging.class : NoLogging.class;
      System.setProperty("slf4j.provider", provider.getName());
      System.setProperty("slf4j.internal.verbosity", "WARN");
    }
  }

  /** Java can only tell whether standard input and standard output are both a terminal. */
  private static boolean errIsTerminal() {
    try {
      return !Platform.isWindows() // its console may show escape sequences as text
          && !"dumb".equals(System.getenv("TERM"))
          && TerminalProvider.load("exec").isSystemStream(SystemStream.Error);
    } catch (IOException e) {
      return false; // plain lines work everywhere
    }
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
