package io.quorate.server.cli;

import io.quorate.Quorate;
import io.quorate.client.Consistency;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import io.quorate.client.WatchScope;
import io.quorate.client.ZnodeAcl;
import io.quorate.data.WriteOp;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.data.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.server.QuorateServer;
import io.quorate.server.access.AclText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/**
 * The command {@code quorate}. The inherited options can stand before or after the name of a
 * command.
 *
 * <p>Each annotated method is a command. Larger commands have classes of their own.
 */
@Command(
    name = "quorate",
    footer = {
      "quorate demo                                # try it, with a web console",
      "quorate lock /locks/backup -- ./backup.sh   # run a command under a lock",
      "quorate locks                               # list all locks and their holders",
      "quorate config set /config/limit 100        # store a value with its history",
      "quorate status --connect n1:2181            # check the servers",
      "quorate shell                               # explore, with Tab completion"
    },
    addMethodSubcommands = false, // Cli.parser sorts them among the classes
    versionProvider = QuorateCommand.Version.class,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:success",
      " 1:the servers refused the operation, or a problem was found",
      " 2:check or diff cannot read its input",
      "64:invalid arguments",
      "69:no server answered in time, or a server cannot use its port or data directory",
      "70:internal error",
      "74:standard output cannot be written",
      "78:invalid configuration"
    })
final class QuorateCommand {
  /** How often a command that waits for Ctrl-C checks its output. */
  private static final Duration OUTPUT_CHECK_INTERVAL = Duration.ofMillis(100);

  static final String ROOT = "Default: /, or the current directory in the shell.";
  static final String STAT = "Also print an empty line and the stat.";
  static final String LINEARIZABLE = "Include every write that was acknowledged before.";
  static final String VERSION = "Expected version of the znode. The exit code is 1 if it differs.";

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
  boolean verbose;

  @Mixin final ClientOptions client;

  /** The shell that runs this command; null outside a shell. */
  final @Nullable Shell shell;

  QuorateCommand(CliContext context) {
    this(context, new ClientOptions(context), null);
  }

  QuorateCommand(CliContext context, ClientOptions client, @Nullable Shell shell) {
    this.shell = shell;
    this.context = context;
    this.client = client;
  }

  CliContext context() {
    return context;
  }

  Quorate recipes() throws InterruptedException {
    return Quorate.on(client.connect());
  }

  // ---- commands --------------------------------------------------------------------------------

  @Command(
      name = "completion",
      header = "Print a completion script for bash and zsh",
      footer = "quorate completion > ~/.quorate-completion.sh",
      description = {
        "Prints a script that completes commands and options in bash and zsh.",
        "Add this to ~/.bashrc or ~/.zshrc: source <(quorate completion)"
      })
  void completion() {
    print(AutoComplete.bash("quorate", Cli.parser(new QuorateCommand(context))));
  }

  @Command(
      name = "count",
      header = "Count the znodes below a path",
      footer = "quorate count /config",
      description = "Prints the number of znodes below a path.")
  void count(@Parameters(paramLabel = "PATH", defaultValue = "/", description = ROOT) String path)
      throws InterruptedException {
    print(Long.toString(client.connect().subtreeCount(path)));
  }

  @Command(
      name = "get-acl",
      header = "Print the access control list of a znode",
      footer = "quorate get-acl /config",
      description = {
        "Prints the access control list of a znode, one entry SCHEME:ID:PERMISSIONS per line.",
        "Permissions: c create children, d delete children, r read, w write, a replace this list.",
        "Without permission a, hashes of digests are shown as x."
      })
  void getAcl(
      @Parameters(paramLabel = "PATH") String path,
      @Option(
              names = {"-s", "--stat"},
              description = STAT)
          boolean stat)
      throws InterruptedException {
    ZnodeAcl found = client.connect().getAcl(path);
    found.acl().forEach(entry -> print(TextTable.printable(AclText.of(entry))));
    if (stat) {
      printStat(path, found.stat());
    }
  }

  @Command(
      name = "recall",
      header = "Ask the holder of a lock to release it",
      footer = "quorate recall /locks/backup",
      description = {
        "Asks the holder of a lock to release it, and prints the holder. The holder may keep it.",
        "quorate lock --yield ends its command. The exit code is 1 if the lock is free."
      })
  void recall(@Parameters(paramLabel = "PATH", description = "Path of the lock.") String path)
      throws InterruptedException {
    List<LockHolder> asked = recipes().lock(path).recall();
    if (asked.isEmpty()) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          "nobody holds lock "
              + path
              + LocksCommand.search(recipes(), path).hint("Locks", LocksCommand.Lock::path));
    }
    print(TextTable.printable("asked " + asked.get(0)));
  }

  @Command(
      name = "set-acl",
      header = "Replace the access control list of a znode",
      footer = "quorate set-acl /config world:anyone:r,user:ann:cdrwa",
      description = "Replaces the access control list of a znode and prints its new version.")
  void setAcl(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(
              index = "1",
              paramLabel = "ACL",
              description =
                  "SCHEME:ID:PERMISSIONS,... with the permissions of get-acl, for example"
                      + " world:anyone:r,auth::cdrwa (auth: the identities of this command).")
          String acl,
      @Option(
              names = "--version",
              paramLabel = "N",
              description =
                  "Expected version of the list (aversion). The exit code is 1 if it differs.")
          @Nullable Integer expected)
      throws InterruptedException {
    QuorateClient connected = client.connect();
    ZnodeStat changed = connected.setAcl(path, AclText.parse(acl), version(expected));
    print("aversion = " + changed.aversion());
    if (losesItsList(connected, path)) {
      context
          .err()
          .println(
              ("warning: %s is a container. It is deleted after its last child, and a new one gets"
                      + " the list of its parent. Keep it with: quorate create %s")
                  .formatted(path, ZnodePath.child(path, ".kept")));
    }
  }

  /** Whether a znode is a container whose successor may inherit another list. */
  private static boolean losesItsList(QuorateClient client, String path)
      throws InterruptedException {
    boolean isContainer = false;
    try {
      isContainer = client.getLifetime(path).container();
      return isContainer
          && (path.equals(ZnodePath.ROOT) // of a namespace
              || !client.getAcl(path).acl().equals(client.getAcl(ZnodePath.parent(path)).acl()));
    } catch (NoAuthException | NoNodeException e) {
      return isContainer;
    }
  }

  @Command(
      name = "stat",
      header = "Print the versions, times and size of a znode",
      footer = "quorate stat /greeting",
      description = "Prints the stat of a znode, one field per line.")
  void stat(
      @Parameters(paramLabel = "PATH") String path,
      @Option(names = "--linearizable", description = LINEARIZABLE) boolean linearizable,
      @Mixin Display display)
      throws InterruptedException {
    display.show(
        context,
        () ->
            client
                .connect()
                .exists(path, consistency(linearizable))
                .map(stat -> StatView.of(path, stat))
                .orElseThrow(
                    () ->
                        new CommandFailure(ExitCodes.FAILED, "stat " + path + ": no such znode")));
  }

  @Command(
      name = "shell",
      header = "Run many commands, with completion and cd",
      footer = {"quorate shell", "quorate shell < setup.txt"},
      description = {
        "Runs commands in one session, with cd and relative paths. Tab completes commands, options"
            + " and paths, Ctrl-C ends a command, and Ctrl-D or exit ends the shell.",
        "With piped input, it ends at the first command that fails, with the exit code of that"
            + " command."
      })
  int shell() throws IOException, InterruptedException {
    return new Shell(context, client).run();
  }

  @Command(
      name = "sync",
      header = "Wait until the server has all earlier writes",
      footer = "quorate sync",
      description = {
        "Waits until the server has applied every write that was acknowledged before.",
        "The exit code is 69 if there is no quorum in time."
      })
  void sync() throws InterruptedException {
    client.connect().sync();
  }

  @Command(
      name = "watch",
      header = "Print the changes of a znode or a subtree",
      footer = "quorate watch -R /config",
      description = {
        "Prints the changes of a znode until Ctrl-C. The znode does not need to exist.",
        "Each line is ZXID EVENT PATH. EVENT is CREATED, DELETED, DATA_CHANGED,"
            + " CHILDREN_CHANGED, or RESYNC if changes may be missing."
      })
  void watch(
      @Parameters(paramLabel = "PATH") String path,
      @Option(
              names = {"-R", "--recursive"},
              description = "Watch the whole subtree. There are no CHILDREN_CHANGED events then.")
          boolean recursive)
      throws InterruptedException {
    context.stop().arm();
    WatchListener listener =
        event -> print(Zxid.format(event.zxid()) + " " + event.type() + " " + event.path());
    WatchScope scope = recursive ? WatchScope.RECURSIVE : WatchScope.ZNODE;
    try (Watch watch = client.connect().watch(path, scope, listener)) {
      watch.await();
      context.err().println("watching " + path + "; Ctrl-C ends it");
      awaitStop(() -> false);
    }
  }

  @Command(
      name = "whoami",
      header = "Print your identities",
      footer = {"quorate whoami", "quorate whoami --token-file billing.token"},
      description =
          "Prints the identities that the server sees for this command, one SCHEME:ID per line.")
  void whoami() throws InterruptedException {
    client.connect().whoAmI().forEach(identity -> print(identity.toString()));
  }

  // ---- what the commands share -----------------------------------------------------------------

  static int version(@Nullable Integer expected) {
    return expected == null ? WriteOp.ANY_VERSION : expected;
  }

  static Consistency consistency(boolean linearizable) {
    return linearizable ? Consistency.LINEARIZABLE : Consistency.SESSION;
  }

  /** Returns when the command is asked to end, or when nobody can read its output any more. */
  void awaitStop(BooleanSupplier over) throws InterruptedException {
    boolean stopped = false;
    while (!stopped && !over.getAsBoolean() && !context.out().checkError()) {
      stopped = context.stop().await(OUTPUT_CHECK_INTERVAL);
    }
  }

  void print(String line) {
    context.out().println(line);
  }

  /** Prints an empty line and the stat. */
  void printStat(String path, ZnodeStat stat) {
    print("");
    StatView.of(path, stat).lines().forEach(this::print);
  }

  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"quorate " + QuorateServer.release()};
    }
  }
}
