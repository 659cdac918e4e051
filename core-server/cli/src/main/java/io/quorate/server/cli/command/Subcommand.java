package io.quorate.server.cli.command;

import io.quorate.server.cli.io.CliContext;
import java.util.concurrent.Callable;
import picocli.CommandLine.ParentCommand;

/** A command without commands of its own. It returns its exit code. */
public abstract class Subcommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @ParentCommand
  protected QuorateCommand quorate;

  protected CliContext context() {
    return quorate.context();
  }
}
