package io.quorate.server.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate set}. */
@Command(name = "set", description = "Replaces the data of a znode and prints its new version.")
final class SetCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Mixin private final DataInput input = new DataInput();

  @Option(names = "--version", paramLabel = "N", description = QuorateCommand.VERSION)
  private @Nullable Integer expected;

  SetCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  @Override
  public Integer call() throws InterruptedException, IOException {
    byte[] data = input.required(quorate.context());
    quorate.print(
        "version = "
            + quorate
                .client
                .connect()
                .set(input.path, data, QuorateCommand.version(expected))
                .version());
    return ExitCodes.OK;
  }
}
