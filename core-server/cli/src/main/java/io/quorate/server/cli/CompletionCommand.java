package io.quorate.server.cli;

import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** {@code quorate completion}. */
@Command(
    name = "completion",
    header = "Print a completion script for bash and zsh",
    footer = "quorate completion > ~/.quorate-completion.sh",
    description = {
      "Prints a script that completes commands and options in bash and zsh.",
      "Add this to ~/.bashrc or ~/.zshrc: source <(quorate completion)"
    })
@Traits(group = Traits.Group.SHELL, connects = false)
final class CompletionCommand extends Subcommand {

  @Override
  public Integer call() {
    quorate.print(AutoComplete.bash("quorate", Commands.parser(new QuorateCommand(context()))));
    return ExitCodes.OK;
  }
}
