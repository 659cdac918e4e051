package io.quorate.server.cli;

import io.quorate.server.cli.command.ClientOptions;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.ShellState;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.StopSignal;
import io.quorate.server.config.Environment;
import java.util.Comparator;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** All commands, for tests of a rule that must hold for each of them. */
public final class CommandTree {
  private CommandTree() {}

  static CommandLine parser(boolean inShell, String... args) {
    CliContext context =
        new CliContext(
            System.out,
            System.err,
            System.in,
            Environment.EMPTY,
            false,
            () -> false,
            new StopSignal());
    return Commands.parser(
        inShell
            ? new QuorateCommand(context, new ClientOptions(context).forCommand(), new ShellState())
            : new QuorateCommand(context),
        args);
  }

  /** Returns the commands with their subcommands, in the order of their names. */
  public static Stream<CommandSpec> commands(boolean inShell) {
    return below(parser(inShell)).sorted(Comparator.comparing(CommandSpec::qualifiedName));
  }

  /** Returns a name such as {@code config set}. */
  public static String nameOf(CommandSpec command) {
    return command.qualifiedName().substring("quorate ".length());
  }

  private static Stream<CommandSpec> below(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .distinct()
        .flatMap(each -> Stream.concat(Stream.of(each.getCommandSpec()), below(each)));
  }
}
