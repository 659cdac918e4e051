package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.StopSignal;
import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.config.Environment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A command run in this JVM, with what it said. */
public final class CommandRun {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final StopSignal stop = new StopSignal();
  private final Environment environment;
  private volatile int exitCode = -1;

  private CommandRun(String connect) {
    this(new Environment(Map.of("QUORATE_CONNECT", connect), ""));
  }

  private CommandRun(Environment environment) {
    this.environment = environment;
  }

  /** Runs the command to its end, with these variables and this host name. */
  public static CommandRun in(Environment environment, String... args) {
    CommandRun run = new CommandRun(environment);
    run.execute(new byte[0], args);
    return run;
  }

  /** Runs the command in the background until {@link #stop}. */
  public static CommandRun begin(Environment environment, String... args) {
    CommandRun run = new CommandRun(environment);
    new Thread(() -> run.execute(new byte[0], args), "command").start();
    return run;
  }

  /** Runs it to its end. */
  public static CommandRun of(String connect, String... args) {
    return withInput("", connect, args);
  }

  /** Runs the command with the given standard input. */
  public static CommandRun withInput(String input, String connect, String... args) {
    return withInput(input.getBytes(UTF_8), connect, args);
  }

  public static CommandRun withInput(byte[] input, String connect, String... args) {
    CommandRun run = new CommandRun(connect);
    run.execute(input, args);
    return run;
  }

  /** Runs the command in the background until {@link #stop}. */
  public static CommandRun begin(String connect, String... args) {
    return begin(new CommandRun(connect).environment, args);
  }

  /** Prepares to run the command as a separate process. */
  public static ProcessBuilder process(String... args) {
    List<String> command =
        new ArrayList<>(
            ServerProcess.program(
                List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")));
    command.addAll(List.of(args));
    return new ProcessBuilder(command);
  }

  private void execute(byte[] input, String... args) {
    exitCode =
        new Cli(
                new QuorateCommand(
                    new CliContext(
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        new ByteArrayInputStream(input),
                        environment,
                        false,
                        () -> false,
                        stop)),
                args)
            .run(traits -> {});
    stop.finished(exitCode);
  }

  /** Stops the command as a signal would. */
  public CommandRun stop() throws InterruptedException {
    stop.requestAndAwait(Duration.ofSeconds(20));
    return this;
  }

  public int exitCode() {
    return exitCode;
  }

  public String out() {
    return out.toString(UTF_8).replace(System.lineSeparator(), "\n");
  }

  public byte[] outBytes() {
    return out.toByteArray();
  }

  /** Returns standard error without the lines that announce phases. */
  public String messages() {
    return err().replaceAll("(?m)^[A-Z].*\\.\\.\\.\n", "");
  }

  public String err() {
    return err.toString(UTF_8).replace(System.lineSeparator(), "\n");
  }
}
