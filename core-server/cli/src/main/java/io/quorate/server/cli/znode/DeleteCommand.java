package io.quorate.server.cli.znode;

import io.quorate.client.NoAuthException;
import io.quorate.client.NotEmptyException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.protocol.ConfigTenants;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.lock.internal.DeletionGuard;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate delete}. */
@Command(
    name = "delete",
    header = "Delete a znode or a subtree",
    footer = {"quorate delete /greeting", "quorate delete -r /staging"},
    description = {
      "Deletes a znode without children, or a whole subtree with -r.",
      "-r deletes the subtree in batches. After an error, repeat the command.",
      "It refuses a lock, semaphore, election, partitioner or job that has a holder. Use quorate"
          + " break for those."
    })
@Traits(group = Traits.Group.ZNODES)
public final class DeleteCommand extends Subcommand {
  private static final int CHILDREN_TO_CHECK = 100;

  @Parameters(paramLabel = "PATH")
  private String path = "";

  @Option(
      names = "--version",
      paramLabel = "N",
      description = QuorateCommand.VERSION + " Not with -r.")
  private @Nullable Integer expected;

  @Option(
      names = {"-r", "-R", "--recursive"},
      description = "Delete the whole subtree and print the number of znodes on standard error.")
  private boolean recursive;

  @Override
  public Integer call() throws InterruptedException {
    if (!recursive) {
      deleteOne(quorate.client.connect());
      return ExitCodes.OK;
    }
    if (expected != null) {
      throw new IllegalArgumentException("--version does not go with -r");
    }
    if (path.equals(ZnodePath.ROOT)) {
      throw new IllegalArgumentException(
          "delete -r / would delete everything: name the znodes below it instead");
    }
    Subtree subtree = new Subtree(quorate.client.connect(), path);
    requireNoPolicy(subtree);
    requireNoTenant(subtree.client());
    subtree.requireNoHolder();
    quorate.remark("deleted " + subtree.delete());
    return ExitCodes.OK;
  }

  private void deleteOne(QuorateClient client) throws InterruptedException {
    try {
      client.join(Subtree.deleteUnlessHeld(client, path, QuorateCommand.version(expected)));
    } catch (NotEmptyException e) {
      // The usual advice, -r, would not help with a held lock.
      for (String name : firstChildren(client)) {
        client.join(DeletionGuard.conditions(client, ZnodePath.child(path, name)));
      }
      throw e;
    }
  }

  private List<String> firstChildren(QuorateClient client) throws InterruptedException {
    try {
      return client.childrenPage(path, "", CHILDREN_TO_CHECK).names();
    } catch (NoAuthException e) {
      return List.of();
    }
  }

  /** A tenant that has lost its folder would get shared values. */
  private void requireNoTenant(QuorateClient client) throws InterruptedException {
    List<String> folders = new ArrayList<>();
    if (path.endsWith(ConfigZnodes.DEFAULT_ROOT)) {
      client.children(path).names().forEach(name -> folders.add(ZnodePath.child(path, name)));
    } else if (ZnodePath.parent(path).endsWith(ConfigZnodes.DEFAULT_ROOT)) {
      folders.add(path);
    }
    for (String folder : folders) {
      String marker = ZnodePath.child(folder, ConfigTenants.MARKER);
      if (client
          .join(Futures.orIf(NoAuthException.class, client.existsAsync(marker), Optional.empty()))
          .isPresent()) {
        throw new CommandFailure(
            ("%s keeps the configuration of the tenant %s private, and nothing was deleted. Use"
                    + " quorate config delete for each value, or quorate tenant remove first")
                .formatted(folder, ZnodePath.name(folder)));
      }
    }
  }

  /** The servers would refuse only the values, after other znodes are gone. */
  private void requireNoPolicy(Subtree subtree) throws InterruptedException {
    QuorateClient client = subtree.client();
    List<String> subjects = new ArrayList<>();
    subtree.attachments(Protection.ALL).forEach(it -> subjects.add(Attachments.subjectOf(it)));
    for (String at = Attachments.absolute(client.namespace(), path);
        !at.equals(ZnodePath.ROOT);
        at = ZnodePath.parent(at)) {
      Znode found =
          client.join(
              Futures.<@Nullable Znode>orIfGone(client.getAsync(Protection.pathOf(at)), null));
      if (found != null
          && (Protection.decode(Reports.dataOf(found)).coversAll() || hasHistory(client))) {
        subjects.add(at);
      }
    }
    if (!subjects.isEmpty()) {
      throw new CommandFailure(
          subjects.get(0)
              + " has a policy, and nothing was deleted. Use quorate config delete for each value,"
              + " or remove the policy with quorate config policy --remove");
    }
  }

  private boolean hasHistory(QuorateClient client) throws InterruptedException {
    OpResult.HistoryPage page = client.join(client.spi().historyAsync(path, "", 1));
    return page.isOn() || !page.entries().isEmpty();
  }
}
