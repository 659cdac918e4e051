package io.quorate.server.cli;

import io.quorate.server.cli.command.PathArguments;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.FailureMessages;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.cli.server.ServerOutput;
import io.quorate.server.config.ConfigException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses a command line, runs the command and reports its errors. */
final class Cli {
  private static final Map<String, String> GUESSES =
      Map.of(
          "version",
          "--version",
          "lock list",
          "locks",
          "lock ls",
          "locks",
          "lock show",
          "who",
          "leader list",
          "locks",
          "leader ls",
          "locks",
          "leader show",
          "who",
          "leader depose",
          "recall");

  private final QuorateCommand quorate;
  private final CliContext context;
  private final String[] args;
  private final CommandLine line;

  Cli(QuorateCommand quorate, String... args) {
    this.quorate = quorate;
    this.context = quorate.context();
    this.args = inParserWords(args);
    this.line = Commands.parser(quorate, this.args);
    HelpText.applyTo(line);

    line.setOut(new PrintWriter(context.out(), true, StandardCharsets.UTF_8));
    line.setErr(new PrintWriter(context.err(), true, StandardCharsets.UTF_8));
    line.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
    line.setExpandAtFiles(false); // data and the words of a command may start with @
    line.setExecutionExceptionHandler((failure, command, parsed) -> failed(command, failure));
    line.setParameterExceptionHandler((failure, arguments) -> refused(failure));
  }

  /** Turns the first words that people guess into those that the parser knows. */
  private static String[] inParserWords(String[] args) {
    List<String> words = new ArrayList<>(List.of(args));
    if (!words.isEmpty() && words.get(0).equals("help")) {
      words.remove(0);
      words.add("--help");
    }
    for (int count = 1; count <= Math.min(2, words.size()); count++) {
      String meant = GUESSES.get(String.join(" ", words.subList(0, count)));
      if (meant != null) {
        words.subList(0, count).clear();
        words.add(0, meant);
      }
    }
    return words.toArray(String[]::new);
  }

  /**
   * Runs the command and returns its exit code. Never throws.
   *
   * @param prepare gets the traits of the command before it runs
   */
  int run(Consumer<Traits> prepare) {
    line.setExecutionStrategy(parsed -> execute(parsed, prepare));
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

  private int failed(CommandLine command, Exception failure) {
    if (failure instanceof InterruptedException) {
      return ExitCodes.INTERRUPTED;
    }
    report(command.getCommandSpec().qualifiedName(), failure);
    return FailureMessages.exitCode(failure);
  }

  private int execute(ParseResult parsed, Consumer<Traits> prepare) {
    // With --help, picocli ignores the words that it does not know.
    for (CommandLine each : parsed.asCommandLineList()) {
      if (!each.getSubcommands().isEmpty() && !each.getUnmatchedArguments().isEmpty()) {
        throw new UnmatchedArgumentException(each, each.getUnmatchedArguments());
      }
    }
    PathArguments.check(parsed);
    if (parsed.hasSubcommand()) {
      prepare.accept(Commands.traitsOf(parsed.subcommand().commandSpec()));
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  private int refused(ParameterException failure) {
    CommandLine command = failure.getCommandLine();
    String typo = null;
    // An unknown word can cause other errors, so the first one counts.
    for (CommandLine each = command; each != null; each = each.getParent()) {
      Optional<String> explained = unknownWord(each);
      if (explained.isPresent()) {
        typo = explained.get();
        command = each;
      }
    }
    if (typo == null
        && String.valueOf(failure.getMessage()).equals("Missing required subcommand")) {
      command.usage(context.err());
    } else {
      context
          .err()
          .println("quorate: " + (typo == null ? FailureMessages.describe(failure) : typo));
      context.err().println("Try: " + command.getCommandSpec().qualifiedName() + " --help");
    }
    return ExitCodes.USAGE;
  }

  /** Explains the first unknown option or subcommand of a command. */
  private Optional<String> unknownWord(CommandLine command) {
    if (command.getUnmatchedArguments().isEmpty()) {
      return Optional.empty();
    }
    String word = command.getUnmatchedArguments().get(0).split("=", 2)[0]; // hides a secret value
    boolean isOption = word.startsWith("-");
    if (!isOption && command.getSubcommands().isEmpty()) {
      return Optional.empty();
    }
    List<String> similar = new UnmatchedArgumentException(command, List.of(word)).getSuggestions();
    return Optional.of(
        "Unknown %s '%s'.".formatted(isOption ? "option" : "command", TextTable.printable(word))
            + (similar.isEmpty() ? "" : " Did you mean '" + String.join("' or '", similar) + "'?"));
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
    } else if (FailureMessages.exitCode(failure) == ExitCodes.INTERNAL) {
      text = "internal error: " + failure + (verbose ? "" : " (--verbose prints the stack trace)");
    } else {
      text = FailureMessages.describe(failure) + FailureMessages.advice(failure);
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
