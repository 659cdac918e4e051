package io.quorate.server.cli.command;

import io.quorate.Quorate;
import io.quorate.client.Consistency;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.Build;
import io.quorate.server.cli.io.CliContext;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The command {@code quorate}. The inherited options can stand before or after the name of a
 * command.
 */
@Command(
    name = "quorate",
    footer = {
      "quorate demo                                # try it, with a web console",
      "quorate lock /locks/backup -- ./backup.sh   # run a command under a lock",
      "quorate locks                               # list all locks and their holders",
      "quorate config set /config/limit 100        # store a value with its history",
      "quorate status --connect n1:2181            # check the servers"
    },
    versionProvider = QuorateCommand.Version.class,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:success",
      " 1:the operation was refused, or a problem was found",
      " 2:check cannot read its input",
      " 3:config --dry-run found a difference",
      " 4:a release was rolled back",
      " 5:a release is stored, but was rejected or not observed to the end",
      "64:invalid arguments",
      "69:no server answered in time, or a server cannot use its port or data directory",
      "70:internal error",
      "74:standard output cannot be written",
      "75:the lock is busy",
      "78:invalid configuration"
    })
public final class QuorateCommand {
  /** How often a command that waits for Ctrl-C checks its output. */
  private static final Duration OUTPUT_CHECK_INTERVAL = Duration.ofMillis(100);

  public static final String LINEARIZABLE = "Include every write that was acknowledged before.";
  public static final String VERSION =
      "Expected version of the znode. The exit code is 1 if it differs.";

  private final CliContext context;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  boolean help;

  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Print the version.")
  boolean version;

  @Option(
      names = "--verbose",
      scope = ScopeType.INHERIT,
      description = "Print the stack trace of an error.")
  private boolean verbose;

  @Mixin public final ClientOptions client;

  public QuorateCommand(CliContext context) {
    this.context = context;
    this.client = new ClientOptions(context);
  }

  public CliContext context() {
    return context;
  }

  public Quorate recipes() throws InterruptedException {
    return Quorate.on(client.connect());
  }

  public static int version(@Nullable Integer expected) {
    return expected == null ? WriteOp.ANY_VERSION : expected;
  }

  public static Consistency consistency(boolean linearizable) {
    return linearizable ? Consistency.LINEARIZABLE : Consistency.SESSION;
  }

  /** Returns when the command is asked to end, or when nobody can read its output any more. */
  public void awaitStop(BooleanSupplier over) throws InterruptedException {
    boolean stopped = false;
    while (!stopped && !over.getAsBoolean() && !context.out().checkError()) {
      stopped = context.stop().await(OUTPUT_CHECK_INTERVAL);
    }
  }

  public void print(String line) {
    context.out().println(line);
  }

  /** Prints a hint or a warning, which is no result. */
  public void remark(String line) {
    context.err().println(line);
  }

  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"quorate " + Build.CURRENT.describe()};
    }
  }

  public boolean verbose() {
    return verbose;
  }
}
