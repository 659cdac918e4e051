package io.quorate.server.cli.znode;

import io.quorate.client.CreateOptions;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.server.cli.command.DataInput;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate set}. */
@Command(
    name = "set",
    header = "Set the data of a znode",
    footer = {"quorate set /greeting hello", "quorate set /logo --file logo.png"},
    description = "Replaces the data of a znode and prints its new version.")
@Traits(group = Traits.Group.ZNODES)
public final class SetCommand extends Subcommand {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private final DataInput input = new DataInput();

  @Option(names = "--version", paramLabel = "N", description = QuorateCommand.VERSION)
  private @Nullable Integer expected;

  @Option(
      names = {"-p", "--parents"},
      description = "Create the znode and its parents if they are missing.")
  private boolean parents;

  @Override
  public Integer call() throws InterruptedException, IOException {
    if (parents && expected != null) {
      throw new IllegalArgumentException("use only one of -p and --version");
    }
    // In etcd and Consul, put also creates.
    List<String> words = spec.root().commandLine().getParseResult().originalArgs();
    parents |=
        expected == null
            && words.stream()
                .dropWhile(word -> !word.matches("set|put"))
                .limit(1)
                .anyMatch("put"::equals);
    byte[] data = input.required(context());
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
