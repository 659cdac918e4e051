package io.quorate.server.cli.znode;

import io.quorate.data.ZnodePath;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate rm}. */
@Command(
    name = "rm",
    header = "Delete a znode or a subtree",
    footer = {"quorate rm /greeting", "quorate rm -r /staging"},
    description = {
      "Deletes a znode without children, or a whole subtree with -r.",
      "-r deletes the subtree in batches. After an error, repeat the command."
    })
@Traits(group = Traits.Group.ZNODES)
public final class RmCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Parameters(paramLabel = "PATH")
  private String path = "";

  @Option(
      names = "--version",
      paramLabel = "N",
      description = QuorateCommand.VERSION + " Not with -r.")
  private @Nullable Integer expected;

  @Option(
      names = {"-r", "--recursive"},
      description = "Delete the whole subtree and print the number of znodes on standard error.")
  private boolean recursive;

  public RmCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (!recursive) {
      quorate.client.connect().delete(path, QuorateCommand.version(expected));
      return ExitCodes.OK;
    }
    if (expected != null) {
      throw new IllegalArgumentException("--version does not go with -r");
    }
    if (path.equals(ZnodePath.ROOT)) {
      throw new IllegalArgumentException(
          "rm -r / would delete everything: name the znodes below it instead");
    }
    quorate
        .context()
        .err()
        .println("deleted " + new Subtree(quorate.client.connect(), path).delete());
    return ExitCodes.OK;
  }
}
