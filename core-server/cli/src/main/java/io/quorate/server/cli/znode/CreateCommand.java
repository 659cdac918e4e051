package io.quorate.server.cli.znode;

import io.quorate.client.CreateOptions;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.protocol.ConfigTenants;
import io.quorate.server.access.AclText;
import io.quorate.server.cli.command.DataInput;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate create}. */
@Command(
    name = "create",
    header = "Create a znode",
    footer = {"quorate create /greeting hello", "quorate create -p /app/eu/limit 100"},
    description = {
      "Creates a znode and prints its path.",
      "With -e, the command runs until Ctrl-C and then deletes the znode."
    })
@Traits(group = Traits.Group.ZNODES)
public final class CreateCommand extends Subcommand {

  @Mixin private final DataInput input = new DataInput();

  @Option(
      names = {"-e", "--ephemeral"},
      description = "Create an ephemeral znode, which is deleted when this command ends.")
  private boolean ephemeral;

  @Option(
      names = {"-q", "--sequential"},
      description = "Append a sequence number of ten digits to the path.")
  private boolean sequential;

  @Option(
      names = {"-p", "--parents"},
      description = "Create missing parents: persistent and empty, with the list of their parent.")
  private boolean parents;

  @Option(
      names = "--container",
      description = "Let the servers delete the znode after its last child is deleted.")
  private boolean container;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "Time to live after the last change. A znode with children is kept.")
  private @Nullable Duration ttl;

  @Option(
      names = "--expire-after",
      paramLabel = "DURATION",
      description = "Time to live from now on. A znode with children is kept.")
  private @Nullable Duration expireAfter;

  @Option(
      names = "--acl",
      paramLabel = "ACL",
      description = "Access control list as in set-acl; default: that of the parent.")
  private @Nullable String acl;

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean limited = ttl != null;
    if ((ephemeral ? 1 : 0) + (container ? 1 : 0) + (limited ? 1 : 0) > 1) {
      throw new IllegalArgumentException("use only one of -e, --container and --ttl");
    }
    if (container && sequential) {
      throw new IllegalArgumentException("a container cannot be sequential; remove -q");
    }
    CreateMode mode = sequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
    if (ephemeral) {
      mode = sequential ? CreateMode.EPHEMERAL_SEQUENTIAL : CreateMode.EPHEMERAL;
    } else if (limited) {
      mode = sequential ? CreateMode.PERSISTENT_SEQUENTIAL_TTL : CreateMode.PERSISTENT_TTL;
    } else if (container) {
      mode = CreateMode.CONTAINER;
    }
    CreateOptions options =
        new CreateOptions(
            mode,
            acl == null ? List.of() : AclText.parse(acl),
            lifetime("--ttl", ttl),
            lifetime("--expire-after", expireAfter),
            /* createsParents= */ false);
    byte[] data = input.read(context());
    if (ephemeral) {
      context().stop().arm();
    }
    QuorateClient connected = quorate.client.connect();
    quorate.print(create(connected, input.path(), data, options, parents));
    if (ephemeral) {
      quorate.remark("ephemeral; Ctrl-C ends the session and removes it");
      AtomicBoolean lost = new AtomicBoolean();
      connected.onSessionLost(loss -> lost.set(true));
      quorate.awaitStop(lost::get);
      if (lost.get()) {
        throw new CommandFailure("the session was lost, and the znode is deleted with it");
      }
    }
    return ExitCodes.OK;
  }

  /** Tries the znode first, so that existing parents need no permission. Returns its path. */
  static String create(
      QuorateClient connected,
      String path,
      byte @Nullable [] data,
      CreateOptions wanted,
      boolean parents)
      throws InterruptedException {
    CreateOptions options = connected.join(ConfigTenants.optionsFor(connected, path, wanted));
    try {
      return connected.create(path, data, options).path();
    } catch (NoNodeException e) {
      if (!parents) {
        throw e;
      }
    }
    try {
      create(connected, ZnodePath.parent(path), null, CreateOptions.DEFAULT, true);
    } catch (NodeExistsException e) {
      // Another client was faster.
    }
    return connected.create(path, data, options).path();
  }

  /** Returns zero if the option is not given. */
  private static Duration lifetime(String option, @Nullable Duration given) {
    if (given != null && given.isZero()) {
      throw new IllegalArgumentException(option + ": expected 1ms or more, found 0ms");
    }
    return given == null ? Duration.ZERO : given;
  }
}
