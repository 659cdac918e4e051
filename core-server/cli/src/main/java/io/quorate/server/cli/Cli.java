package io.quorate.server.cli;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateException;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.server.backup.BackupException;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.Quantity;
import io.quorate.server.storage.StorageException;
import io.quorate.server.zookeeper.migration.ImportException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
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
    List<Object> commands =
        new ArrayList<>(CommandLine.getCommandMethods(QuorateCommand.class, null));
    commands.addAll(
        List.of(
            new CreateCommand(quorate),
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
          List.of(
              new Shell.Cd(quorate.shell),
              new Shell.Pwd(quorate.shell),
              new Shell.Exit(quorate.shell)));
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
    return exitCode(failure);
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
      context.err().println("quorate: " + (typo == null ? describe(failure) : typo));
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
    boolean verbose = quorate.verbose;
    String text;
    if (failure instanceof ConfigException) {
      text =
          "the configuration is invalid:\n"
              + String.valueOf(failure.getMessage()).indent(2).stripTrailing();
    } else if (exitCode(failure) == ExitCodes.INTERNAL) {
      text = "internal error: " + failure + (verbose ? "" : " (--verbose prints the stack trace)");
    } else {
      text = describe(failure);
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

  static int exitCode(Exception failure) {
    if (failure instanceof CommandFailure known) {
      return known.exitCode();
    }
    if (failure instanceof ConfigException) {
      return ExitCodes.CONFIG;
    }
    if (failure instanceof UnavailableException
        || failure instanceof SessionLostException
        || failure instanceof OutcomeUnknownException
        || failure instanceof StorageException
        || failure instanceof UncheckedIOException
        || failure instanceof IOException) {
      return ExitCodes.UNAVAILABLE;
    }
    if (failure instanceof QuorateException
        || failure instanceof ImportException
        || failure instanceof BackupException) {
      return ExitCodes.FAILED;
    }
    return failure instanceof IllegalArgumentException ? ExitCodes.USAGE : ExitCodes.INTERNAL;
  }

  /** Describes an error in one line. Only our own messages can have several, for text to copy. */
  static String describe(Exception failure) {
    if (failure instanceof CommandFailure) {
      return String.valueOf(failure.getMessage());
    }
    if (failure instanceof UncheckedIOException
        && failure.getCause() instanceof IOException cause) {
      return describe(cause);
    }
    if (failure instanceof FileSystemException file) {
      return file.getFile() + ": " + reason(file);
    }
    String message = failure.getMessage();
    return message == null
        ? failure.getClass().getSimpleName()
        : TextTable.printable(
            message
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("; ")));
  }

  /** Returns why a file cannot be used. Java's message often contains only the file. */
  static String reason(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "exists and is not a directory";
    }
    String reason =
        failure instanceof FileSystemException file ? file.getReason() : failure.getMessage();
    return reason == null ? "cannot be used" : reason;
  }
}
