package io.quorate.server.cli.znode;

import io.quorate.client.CreateOptions;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.server.cli.command.DataInput;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate set}. */
@Command(
    name = "set",
    header = "Replace the data of a znode",
    footer = {"quorate set /greeting hello", "quorate set /logo --file logo.png"},
    description = "Replaces the data of a znode and prints its new version.")
@Traits(group = Traits.Group.ZNODES)
public final class SetCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Mixin private final DataInput input = new DataInput();

  @Option(names = "--version", paramLabel = "N", description = QuorateCommand.VERSION)
  private @Nullable Integer expected;

  @Option(
      names = {"-p", "--parents"},
      description = "Create the znode and its parents if they are missing.")
  private boolean parents;

  public SetCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  @Override
  public Integer call() throws InterruptedException, IOException {
    if (parents && expected != null) {
      throw new IllegalArgumentException("use only one of -p and --version");
    }
    byte[] data = input.required(quorate.context());
    quorate.print("version = " + store(quorate.client.connect(), data));
    return ExitCodes.OK;
  }

  /** Returns the new version. */
  private int store(QuorateClient client, byte[] data) throws InterruptedException {
    try {
      return client.set(input.path(), data, QuorateCommand.version(expected)).version();
    } catch (NoNodeException e) {
      if (!parents) {
        throw e;
      }
    }
    try {
      CreateCommand.create(client, input.path(), data, CreateOptions.DEFAULT, true);
      return 0;
    } catch (NodeExistsException e) {
      return client.set(input.path(), data).version(); // Another client was faster.
    }
  }
}
