package io.quorate.server.cli;

import io.quorate.server.cli.backup.BackupCommand;
import io.quorate.server.cli.backup.CheckCommand;
import io.quorate.server.cli.backup.DiffCommand;
import io.quorate.server.cli.backup.RecoverCommand;
import io.quorate.server.cli.backup.RestoreCommand;
import io.quorate.server.cli.command.PathArguments;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.demo.DemoCommand;
import io.quorate.server.cli.demo.EnsembleCommand;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.Failures;
import io.quorate.server.cli.members.MemberCommand;
import io.quorate.server.cli.members.StatusCommand;
import io.quorate.server.cli.members.TopCommand;
import io.quorate.server.cli.recipe.ConfigCommand;
import io.quorate.server.cli.recipe.ElectCommand;
import io.quorate.server.cli.recipe.LeaderCommand;
import io.quorate.server.cli.recipe.LockCommand;
import io.quorate.server.cli.recipe.LocksCommand;
import io.quorate.server.cli.recipe.QueueCommand;
import io.quorate.server.cli.recipe.RecallCommand;
import io.quorate.server.cli.recipe.RegisterCommand;
import io.quorate.server.cli.recipe.ServiceCommand;
import io.quorate.server.cli.recipe.WhoCommand;
import io.quorate.server.cli.security.CertificateCommand;
import io.quorate.server.cli.security.InitCommand;
import io.quorate.server.cli.security.QuotaCommand;
import io.quorate.server.cli.security.TenantCommand;
import io.quorate.server.cli.security.UserCommand;
import io.quorate.server.cli.security.WhoamiCommand;
import io.quorate.server.cli.server.ServerCommand;
import io.quorate.server.cli.server.ServerOutput;
import io.quorate.server.cli.shell.Shell;
import io.quorate.server.cli.transfer.ExportCommand;
import io.quorate.server.cli.transfer.ImportCommand;
import io.quorate.server.cli.znode.CountCommand;
import io.quorate.server.cli.znode.CreateCommand;
import io.quorate.server.cli.znode.GetAclCommand;
import io.quorate.server.cli.znode.GetCommand;
import io.quorate.server.cli.znode.LsCommand;
import io.quorate.server.cli.znode.RmCommand;
import io.quorate.server.cli.znode.SetAclCommand;
import io.quorate.server.cli.znode.SetCommand;
import io.quorate.server.cli.znode.StatCommand;
import io.quorate.server.cli.znode.SyncCommand;
import io.quorate.server.cli.znode.WatchCommand;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.Quantity;
import java.io.PrintWriter;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses a command line, runs the command and reports its errors. */
final class Cli {
  /** The commands that talk to no server. */
  static final List<String> LOCAL =
      List.of(
          "certificate",
          "check",
          "completion",
          "demo",
          "ensemble",
          "init",
          "recover",
          "restore",
          "server",
          "user");

  /** Commands that talk to servers, but cannot use the session of a shell. */
  private static final List<String> OWN_CONNECTION =
      List.of("backup", "diff", "elect", "lock", "register", "shell");

  /** The options that choose the servers and the credentials. */
  static final List<String> CONNECTION_OPTIONS =
      List.of("--connect", "--auth", "--auth-file", "--token-file", "--tls");

  private final QuorateCommand quorate;
  private final HelpText help;
  private final CliContext context;
  private final String[] args;
  private final CommandLine line;

  Cli(QuorateCommand quorate, String... args) {
    this.quorate = quorate;
    this.context = quorate.context();
    this.help = new HelpText(quorate.client.isInShell());
    this.args = withHelpAsOption(args);
    this.line = parser(quorate, this.args);
    help.applyTo(line);
    line.setExecutionStrategy(this::execute);

    line.setOut(new PrintWriter(context.out(), true, StandardCharsets.UTF_8));
    line.setErr(new PrintWriter(context.err(), true, StandardCharsets.UTF_8));
    line.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
    line.setExpandAtFiles(false); // data and the words of a command may start with @
    line.setExecutionExceptionHandler((failure, command, parsed) -> failed(command, failure));
    line.setParameterExceptionHandler((failure, arguments) -> refused(failure));
  }

  /** Turns {@code help COMMAND} into {@code COMMAND --help}. */
  private static String[] withHelpAsOption(String[] args) {
    if (args.length == 0 || !args[0].equals("help")) {
      return args;
    }
    return Stream.concat(Stream.of(args).skip(1), Stream.of("--help")).toArray(String[]::new);
  }

  /** Runs the command and returns its exit code. Never throws. */
  int run() {
    String damaged = damaged();
    if (damaged != null) {
      context
          .err()
          .println(
              "quorate: "
                  + damaged
                  + " is not valid text in the encoding of this locale (see: locale charmap);"
                  + " for data use --file");
      return ExitCodes.USAGE;
    }
    try (quorate.client) {
      return line.execute(args);
    }
  }

  /**
   * Creates the parser. If the first argument names a command, the parser knows only that command,
   * because building all of them doubles the time of a tool.
   */
  static CommandLine parser(QuorateCommand quorate, String... args) {
    CliContext context = quorate.context();
    List<Object> commands = new ArrayList<>();
    commands.addAll(
        List.of(
            new CreateCommand(quorate),
            new SetAclCommand(quorate),
            new CompletionCommand(quorate),
            new CountCommand(quorate),
            new GetAclCommand(quorate),
            new RecallCommand(quorate),
            new StatCommand(quorate),
            new SyncCommand(quorate),
            new WatchCommand(quorate),
            new WhoamiCommand(quorate),
            new ShellCommand(quorate),
            new GetCommand(quorate),
            new LsCommand(quorate),
            new RmCommand(quorate),
            new SetCommand(quorate),
            new WhoCommand(quorate),
            new LocksCommand(quorate),
            new LeaderCommand(quorate),
            new QueueCommand(quorate),
            new ServiceCommand(quorate),
            new ConfigCommand(quorate),
            new TopCommand(quorate),
            new LockCommand(quorate),
            new ElectCommand(quorate),
            new RegisterCommand(quorate),
            new MemberCommand(quorate),
            new QuotaCommand(quorate),
            new TenantCommand(quorate),
            new StatusCommand(quorate),
            new UserCommand(context),
            new BackupCommand(quorate),
            new RestoreCommand(context),
            new RecoverCommand(context),
            new DiffCommand(quorate),
            new CheckCommand(context),
            new DemoCommand(context),
            new EnsembleCommand(context),
            new ExportCommand(quorate),
            new ImportCommand(quorate),
            new InitCommand(context),
            new CertificateCommand(context),
            new ServerCommand(context)));
    CommandLine line = new CommandLine(quorate);
    if (quorate.shell != null) {
      commands.addAll(
          List.of(new Shell.Cd(quorate), new Shell.Pwd(quorate), new Shell.Exit(quorate)));
      commands.removeIf(each -> LOCAL.contains(name(each)) || OWN_CONNECTION.contains(name(each)));
      CONNECTION_OPTIONS.forEach(option -> hide(line.getCommandSpec(), option));
    }
    commands.sort(Comparator.comparing(Cli::name));
    List<Object> named =
        commands.stream().filter(each -> args.length > 0 && name(each).equals(args[0])).toList();
    (named.isEmpty() ? commands : named).forEach(line::addSubcommand);
    line.registerConverter(Duration.class, Cli::duration);
    for (String local : LOCAL) {
      hide(line, local, "--timeout");
      CONNECTION_OPTIONS.forEach(option -> hide(line, local, option));
    }
    hide(line, "backup", "--connect"); // these two take the URL of an admin port
    hide(line, "diff", "--connect");
    hide(line, "lock", "--timeout"); // it has --wait
    return line;
  }

  private static String name(Object command) {
    AnnotatedElement annotated = command instanceof Method method ? method : command.getClass();
    return annotated.getAnnotation(Command.class).name();
  }

  private int failed(CommandLine command, Exception failure) {
    if (failure instanceof InterruptedException) {
      return ExitCodes.INTERRUPTED;
    }
    report(command.getCommandSpec().qualifiedName(), failure);
    return Failures.exitCode(failure);
  }

  private int execute(ParseResult parsed) {
    // With --help, picocli ignores the words that it does not know.
    for (CommandLine each : parsed.asCommandLineList()) {
      if (!each.getSubcommands().isEmpty() && !each.getUnmatchedArguments().isEmpty()) {
        throw new UnmatchedArgumentException(each, each.getUnmatchedArguments());
      }
    }
    new PathArguments(quorate.shell == null ? null : quorate.shell.directory()).resolveAll(parsed);
    return new CommandLine.RunLast().execute(parsed);
  }

  private int refused(ParameterException failure) {
    CommandLine command = failure.getCommandLine();
    String typo = null;
    // An unknown word can cause other errors, so the first one counts.
    for (CommandLine each = command; each != null; each = each.getParent()) {
      Optional<String> explained = new Typos(help).explain(each);
      if (explained.isPresent()) {
        typo = explained.get();
        command = each;
      }
    }
    if (typo == null
        && String.valueOf(failure.getMessage()).equals("Missing required subcommand")) {
      command.usage(context.err());
    } else {
      context.err().println("quorate: " + (typo == null ? Failures.describe(failure) : typo));
      String name = command.getCommandSpec().qualifiedName();
      context
          .err()
          .println(
              "Try: " + (help.inShell() ? name.replaceFirst("quorate", "help") : name + " --help"));
    }
    return ExitCodes.USAGE;
  }

  /** Removes inherited options that have no effect on a command. */
  private static void hide(CommandLine line, String command, String... options) {
    CommandLine found = line.getSubcommands().get(command);
    if (found != null) {
      hide(found.getCommandSpec(), options);
    }
  }

  private static void hide(CommandSpec command, String... options) {
    for (String option : options) {
      command.remove(command.findOption(option));
    }
    command.subcommands().values().forEach(inner -> hide(inner.getCommandSpec(), options));
  }

  private static Duration duration(String text) {
    try {
      return Duration.ofMillis(Quantity.DURATION.parse(text));
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Names the first text that the JVM damaged. It decodes arguments and the environment by the
   * locale, and replaces bytes that it cannot decode by U+FFFD.
   */
  private @Nullable String damaged() {
    if (isDamaged(context.connect())) {
      return "QUORATE_CONNECT";
    }
    if (isDamaged(context.auth())) {
      return "QUORATE_AUTH";
    }
    for (int i = 0; i < args.length; i++) {
      if (isDamaged(args[i])) {
        return "argument " + (i + 1);
      }
    }
    return null;
  }

  private static boolean isDamaged(String text) {
    return text.indexOf('\uFFFD') >= 0;
  }

  private void report(String command, Exception failure) {
    boolean verbose = quorate.verbose();
    String text;
    if (failure instanceof ConfigException) {
      text =
          "the configuration is invalid:\n"
              + String.valueOf(failure.getMessage()).indent(2).stripTrailing();
    } else if (Failures.exitCode(failure) == ExitCodes.INTERNAL) {
      text = "internal error: " + failure + (verbose ? "" : " (--verbose prints the stack trace)");
    } else {
      text = Failures.describe(failure);
    }
    if (command.equals("quorate server")) {
      new ServerOutput(context).error(command + ": " + text);
    } else {
      context.err().println(command + ": " + text);
    }
    if (verbose) {
      failure.printStackTrace(context.err());
    }
  }
}
