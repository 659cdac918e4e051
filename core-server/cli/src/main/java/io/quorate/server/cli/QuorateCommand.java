package io.quorate.server.cli;

import io.quorate.Quorate;
import io.quorate.client.ChildrenPage;
import io.quorate.client.Consistency;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeAcl;
import io.quorate.data.CreateMode;
import io.quorate.data.WriteOp;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.data.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.server.QuorateServer;
import io.quorate.server.access.AclText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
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
 * The command {@code quorate}. Each annotated method is one of its commands; the larger commands
 * have classes of their own. The inherited options can stand before or after the name of a command.
 */
@Command(
    name = "quorate",
    description = "Runs Quorate servers and works with their data.",
    synopsisSubcommandLabel = "<command>",
    addMethodSubcommands = false, // see Cli.parser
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

  private static final String ROOT = "Default: ${DEFAULT-VALUE}";
  static final String DATA = "Data as text (UTF-8).";
  static final String FILE = "Read the data from a file; - for standard input.";
  private static final String STAT = "Also print an empty line and the stat.";
  private static final String LINEARIZABLE = "Include every write that was acknowledged before.";
  private static final String VERSION =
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
  boolean verbose;

  @Mixin final ClientOptions client;

  QuorateCommand(CliContext context) {
    this(context, new ClientOptions(context));
  }

  QuorateCommand(CliContext context, ClientOptions client) {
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
      description = {
        "Prints a script that completes commands and options in bash and zsh.",
        "Add this to ~/.bashrc or ~/.zshrc: source <(quorate completion)"
      })
  void completion() {
    print(AutoComplete.bash("quorate", Cli.parser(new QuorateCommand(context), context)));
  }

  @Command(name = "count", description = "Prints the number of znodes below a path.")
  void count(@Parameters(paramLabel = "PATH", defaultValue = "/", description = ROOT) String path)
      throws InterruptedException {
    print(Long.toString(client.connect().subtreeCount(path)));
  }

  @Command(
      name = "create",
      description = {
        "Creates a znode and prints its path.",
        "With -e, the command runs until Ctrl-C and then deletes the znode. In quorate shell, it"
            + " returns at once, and the znode exists until the shell ends."
      })
  void create(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", arity = "0..1", paramLabel = "DATA", description = DATA)
          @Nullable String text,
      @Option(names = "--file", paramLabel = "FILE", description = FILE) @Nullable String file,
      @Option(
              names = {"-e", "--ephemeral"},
              description = "Create an ephemeral znode, which is deleted when this command ends.")
          boolean ephemeral,
      @Option(
              names = {"-q", "--sequential"},
              description = "Append a sequence number of ten digits to the path.")
          boolean sequential,
      @Option(
              names = {"-p", "--parents"},
              description = "Create missing parents: persistent, empty and open to everyone.")
          boolean parents,
      @Option(
              names = "--container",
              description = "Let the servers delete the znode after its last child is deleted.")
          boolean container,
      @Option(
              names = "--ttl",
              paramLabel = "DURATION",
              description = "Time to live after the last change. A znode with children is kept.")
          @Nullable Duration ttl,
      @Option(
              names = "--expire-after",
              paramLabel = "DURATION",
              description = "Time to live from now on. A znode with children is kept.")
          @Nullable Duration expireAfter,
      @Option(
              names = "--acl",
              paramLabel = "ACL",
              defaultValue = "world:anyone:cdrwa",
              description = "Access control list as in set-acl; default ${DEFAULT-VALUE}.")
          String acl)
      throws IOException, InterruptedException {
    boolean limited = ttl != null;
    if ((ephemeral ? 1 : 0) + (container ? 1 : 0) + (limited ? 1 : 0) > 1
        || (container && sequential)) {
      throw new IllegalArgumentException(
          "at most one of -e, --container and --ttl, and no -q with --container");
    }
    CreateMode mode = sequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
    if (ephemeral) {
      mode = sequential ? CreateMode.EPHEMERAL_SEQUENTIAL : CreateMode.EPHEMERAL;
    } else if (limited) {
      mode = sequential ? CreateMode.PERSISTENT_SEQUENTIAL_TTL : CreateMode.PERSISTENT_TTL;
    } else if (container) {
      mode = CreateMode.CONTAINER;
    }
    CreateOptions options =
        new CreateOptions(
            mode,
            AclText.parse(acl),
            lifetime("--ttl", ttl),
            lifetime("--expire-after", expireAfter));
    byte[] data = data(text, file);
    boolean keepsSession = ephemeral && !client.isInShell();
    if (keepsSession) {
      context.stop().arm();
    }
    QuorateClient connected = client.connect();
    print(create(connected, path, data, options, parents));
    if (keepsSession) {
      context.err().println("ephemeral; Ctrl-C ends the session and removes it");
      AtomicBoolean lost = new AtomicBoolean();
      connected.onSessionLost(loss -> lost.set(true));
      awaitStop(lost::get);
      if (lost.get()) {
        throw new CommandFailure(
            ExitCodes.FAILED, "the session was lost, and the znode is deleted with it");
      }
    }
  }

  /** Tries the znode first, so that existing parents need no permission. Returns its path. */
  private static String create(
      QuorateClient connected,
      String path,
      byte @Nullable [] data,
      CreateOptions options,
      boolean parents)
      throws InterruptedException {
    try {
      return connected.create(path, data, options).path();
    } catch (NoNodeException e) {
      if (!parents) {
        throw e;
      }
    }
    try {
      create(connected, ZnodePath.parent(path), null, CreateOptions.DEFAULT, true);
    } catch (NodeExistsException e) {
      // Another client was faster.
    }
    return connected.create(path, data, options).path();
  }

  /** Returns zero if the option is not given. */
  private static Duration lifetime(String option, @Nullable Duration given) {
    if (given != null && given.isZero()) {
      throw new IllegalArgumentException(option + ": expected 1ms or more, found 0ms");
    }
    return given == null ? Duration.ZERO : given;
  }

  @Command(name = "get", description = "Prints the data of a znode and a line end.")
  void get(
      @Parameters(paramLabel = "PATH") String path,
      @Option(
              names = {"-s", "--stat"},
              description = STAT)
          boolean stat,
      @Option(names = "--raw", description = "Print only the bytes of the data.") boolean raw,
      @Option(names = "--linearizable", description = LINEARIZABLE) boolean linearizable)
      throws InterruptedException {
    Znode znode = client.connect().get(path, consistency(linearizable));
    byte[] data = znode.data();
    if (data != null) {
      context.out().write(data, 0, data.length);
    }
    if (!raw) {
      print("");
    }
    if (stat) {
      print("");
      printStat(znode.stat());
    }
  }

  @Command(
      name = "get-acl",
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
      print("");
      printStat(found.stat());
    }
  }

  @Command(
      name = "ls",
      description = {
        "Lists the names of the children of a znode, one per line, in name order.",
        "With -R, lists the paths of the znode and its whole subtree, parents first.",
        "Children that are created or deleted while the command runs may or may not be listed."
      })
  void ls(
      @Parameters(paramLabel = "PATH", defaultValue = "/", description = ROOT) String path,
      @Option(
              names = {"-R", "--recursive"},
              description = "List the whole subtree.")
          boolean recursive,
      @Option(
              names = {"-s", "--stat"},
              description = STAT)
          boolean stat,
      @Option(
              names = "--limit",
              paramLabel = "N",
              description =
                  "Maximum number of lines. A message on standard error tells whether there are"
                      + " more.")
          @Nullable Long limit,
      @Option(
              names = "--after",
              paramLabel = "NAME",
              defaultValue = "",
              description =
                  "List only names after this one, to continue after a limit. Not with -R.")
          String after)
      throws InterruptedException {
    if (limit != null && limit < 1) {
      throw new IllegalArgumentException("--limit: expected 1 or more, found " + limit);
    }
    if (recursive && !after.isEmpty()) {
      throw new IllegalArgumentException("--after does not go with -R");
    }
    long max = limit == null ? Long.MAX_VALUE : limit;
    QuorateClient connected = client.connect();
    if (recursive) {
      listSubtree(new Subtree(connected, path), max);
    } else {
      listChildren(connected, path, max, after);
    }
    if (stat) {
      print("");
      printStat(connected.get(path).stat());
    }
  }

  private void listChildren(QuorateClient connected, String path, long limit, String after)
      throws InterruptedException {
    String last = after;
    long left = limit;
    ChildrenPage page;
    do {
      page = connected.childrenPage(path, last, (int) Math.min(left, QuorateClient.PAGE_MAX));
      page.names().forEach(this::print);
      left -= page.names().size();
      last = page.last();
    } while (page.more() && left > 0 && !context.out().checkError());
    if (page.more() && left == 0) {
      context.err().println("more; go on with --after " + last);
    }
  }

  private void listSubtree(Subtree subtree, long limit) throws InterruptedException {
    Subtree.Walk walk = subtree.walk();
    String path = walk.next();
    for (long left = limit; path != null && !context.out().checkError(); left--) {
      if (left == 0) {
        context.err().println("more");
        return;
      }
      print(path);
      path = walk.next();
    }
  }

  @Command(
      name = "recall",
      description = {
        "Asks the holder of a lock to release it, and prints the holder. The holder may keep it.",
        "quorate lock --yield ends its command. The exit code is 1 if the lock is free."
      })
  void recall(@Parameters(paramLabel = "PATH", description = "Path of the lock.") String path)
      throws InterruptedException {
    List<LockHolder> asked = recipes().lock(path).recall();
    if (asked.isEmpty()) {
      throw new CommandFailure(ExitCodes.FAILED, "nobody holds lock " + path);
    }
    print(TextTable.printable("asked " + asked.get(0)));
  }

  @Command(
      name = "rm",
      description = {
        "Deletes a znode without children, or a whole subtree with -r.",
        "-r deletes the subtree in batches. After an error, repeat the command."
      })
  void rm(
      @Parameters(paramLabel = "PATH") String path,
      @Option(names = "--version", paramLabel = "N", description = VERSION + " Not with -r.")
          @Nullable Integer expected,
      @Option(
              names = {"-r", "--recursive"},
              description =
                  "Delete the whole subtree and print the number of znodes on standard error.")
          boolean recursive)
      throws InterruptedException {
    if (!recursive) {
      client.connect().delete(path, version(expected));
      return;
    }
    if (expected != null) {
      throw new IllegalArgumentException("--version does not go with -r");
    }
    if (path.equals(ZnodePath.ROOT)) {
      throw new IllegalArgumentException(
          "rm -r / would delete everything: name the znodes below it instead");
    }
    context.err().println("deleted " + new Subtree(client.connect(), path).delete());
  }

  @Command(name = "set", description = "Replaces the data of a znode and prints its new version.")
  void set(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", arity = "0..1", paramLabel = "DATA", description = DATA)
          @Nullable String text,
      @Option(names = "--file", paramLabel = "FILE", description = FILE) @Nullable String file,
      @Option(names = "--version", paramLabel = "N", description = VERSION)
          @Nullable Integer expected)
      throws InterruptedException, IOException {
    byte[] data = requiredData(text, file);
    print("version = " + client.connect().set(path, data, version(expected)).version());
  }

  @Command(
      name = "set-acl",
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
    ZnodeStat changed = client.connect().setAcl(path, AclText.parse(acl), version(expected));
    print("aversion = " + changed.aversion());
  }

  @Command(name = "stat", description = "Prints the stat of a znode, one field per line.")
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
                .map(StatView::of)
                .orElseThrow(
                    () ->
                        new CommandFailure(ExitCodes.FAILED, "stat " + path + ": no such znode")));
  }

  @Command(
      name = "shell",
      description = {
        "Runs commands in one session. Tab completes commands, options and paths, Ctrl-C ends a"
            + " command, and Ctrl-D or exit ends the shell.",
        "With piped input, it ends at the first command that fails, with the exit code of that"
            + " command."
      })
  int shell() throws IOException, InterruptedException {
    return new Shell(context, client).run();
  }

  @Command(
      name = "sync",
      description = {
        "Waits until the server has applied every write that was acknowledged before.",
        "The exit code is 69 if there is no quorum in time."
      })
  void sync() throws InterruptedException {
    client.connect().sync();
  }

  @Command(
      name = "watch",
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
      description =
          "Prints the identities that the server sees for this command, one SCHEME:ID per line.")
  void whoami() throws InterruptedException {
    client.connect().whoAmI().forEach(identity -> print(identity.toString()));
  }

  // ---- what the commands share -----------------------------------------------------------------

  byte[] requiredData(@Nullable String text, @Nullable String file) throws IOException {
    byte[] data = data(text, file);
    if (data == null) {
      throw new IllegalArgumentException("DATA or --file is missing");
    }
    return data;
  }

  /** Returns the data of the command line, or null if there is none. */
  private byte @Nullable [] data(@Nullable String text, @Nullable String file) throws IOException {
    if (text != null && file != null) {
      throw new IllegalArgumentException("data is given twice, as DATA and by --file");
    }
    if (text != null) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    if (file == null) {
      return null;
    }
    return file.equals("-") ? context.in().readAllBytes() : ClientOptions.read(Path.of(file));
  }

  private static int version(@Nullable Integer expected) {
    return expected == null ? WriteOp.ANY_VERSION : expected;
  }

  private static Consistency consistency(boolean linearizable) {
    return linearizable ? Consistency.LINEARIZABLE : Consistency.SESSION;
  }

  /** Returns when the command is asked to end, or when nobody can read its output any more. */
  private void awaitStop(BooleanSupplier over) throws InterruptedException {
    boolean stopped = false;
    while (!stopped && !over.getAsBoolean() && !context.out().checkError()) {
      stopped = context.stop().await(OUTPUT_CHECK_INTERVAL);
    }
  }

  void print(String line) {
    context.out().println(line);
  }

  private void printStat(ZnodeStat stat) {
    StatView.of(stat).lines().forEach(this::print);
  }

  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"quorate " + QuorateServer.release()};
    }
  }
}
