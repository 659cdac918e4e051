package io.quorate.server.cli;

import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.StopSignal;
import io.quorate.server.config.Environment;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** All commands, for tests of a rule that must hold for each of them. */
public final class CommandTree {
  private CommandTree() {}

  static CommandLine parser(String... args) {
    CliContext context =
        new CliContext(
            System.out,
            System.err,
            System.in,
            Environment.EMPTY,
            false,
            () -> false,
            new StopSignal());
    return Commands.parser(new QuorateCommand(context), args);
  }

  /** Returns the commands with their subcommands, in the order of their names. */
  public static Stream<CommandSpec> commands() {
    return below(parser()).sorted(Comparator.comparing(CommandSpec::qualifiedName));
  }

  /** Returns a name such as {@code config set}. */
  public static String nameOf(CommandSpec command) {
    return command.qualifiedName().substring("quorate ".length());
  }

  /** Returns the visible options that are not inherited, sorted because reflection has no order. */
  static List<OptionSpec> ownOptions(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.inherited() && !option.hidden())
        .sorted(Comparator.comparing(OptionSpec::longestName))
        .toList();
  }

  /** Returns a text such as {@code -m, --message TEXT}. */
  static String usageOf(OptionSpec option) {
    return String.join(", ", option.names())
        + (option.arity().max() > 0 ? " " + option.paramLabel() : "");
  }

  private static Stream<CommandSpec> below(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .distinct()
        .flatMap(each -> Stream.concat(Stream.of(each.getCommandSpec()), below(each)));
  }
}
