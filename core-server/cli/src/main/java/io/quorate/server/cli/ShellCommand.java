package io.quorate.server.cli;

import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.shell.Shell;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** {@code quorate shell}. */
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
@Traits(group = Traits.Group.SHELL, connection = Traits.Connection.OWN)
final class ShellCommand extends Subcommand implements Shell.Interpreter {

  @Override
  public Integer call() throws IOException, InterruptedException {
    return new Shell(context(), quorate.client, this).run();
  }

  @Override
  public CommandSpec commands(QuorateCommand root) {
    return Commands.parser(root).getCommandSpec();
  }

  @Override
  public int run(QuorateCommand root, String... words) {
    return new Cli(root, words).run(traits -> {});
  }
}
