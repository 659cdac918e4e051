package io.quorate.server.cli.transfer;

import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.base.Progress;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.ProgressLine;
import io.quorate.server.cli.znode.RequestWindow;
import io.quorate.server.cli.znode.Subtree;
import io.quorate.server.tree.SystemPaths;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate export}. */
@Command(
    name = "export",
    header = "Print a subtree as text",
    footer = {"quorate export /staging", "quorate export /staging > staging.jsonl"},
    description = {
      "Prints a subtree as text that import reads: one JSON object per znode, in name order.",
      "The paths are relative to PATH. Ephemeral znodes and /zookeeper are left out.",
      "Changes that happen while the command runs may or may not be included."
    })
@Traits(group = Traits.Group.ZNODES)
@KeepsData
public final class ExportCommand extends Subcommand {

  @Parameters(paramLabel = "PATH", description = "Root of the subtree.")
  private String root = "";

  /** The exported ancestors of the present znode whose list is not open, the nearest first. */
  private final Deque<String> restricted = new ArrayDeque<>();

  private long exported;
  private long ephemerals;
  private List<String> policies = List.of();

  /** The newest znode that was deleted before it was read. */
  private @Nullable String vanished;

  @Override
  public Integer call() throws InterruptedException {
    try (ProgressLine progress = new ProgressLine(context())) {
      // On the terminal, the lines of the export show its progress.
      exportAll(context().terminal() ? Progress.NONE : progress);
    }

    if (!context().out().checkError()) {
      context()
          .err()
          .printf("exported %d znodes, left out %d ephemeral ones%n", exported, ephemerals);
      policies.forEach(path -> quorate.remark("left out the policy of " + path));
    }
    return ExitCodes.OK;
  }

  private void exportAll(Progress progress) throws InterruptedException {
    Progress.Meter meter = progress.begin("Reading " + root + " from the servers", "znodes");
    QuorateClient client = quorate.client.connect().spi().onIoThread();
    client.sync();
    long total = client.subtreeCount(root) + 1;
    long done = 0;
    Subtree.Walk walk = new Subtree(client, root).walk();
    RequestWindow window = new RequestWindow();
    for (String path = walk.next();
        path != null && !context().out().checkError();
        path = walk.next()) {
      meter.update(done++, Math.max(done, total));
      if (!root.equals(ZnodePath.ROOT) || !ZnodePath.isInSubtree(path, SystemPaths.ROOT)) {
        export(client, path, window);
      }
    }
    window.drain();
    policies =
        new Subtree(client, root)
            .attachments(Protection.ALL).stream().map(Attachments::subjectOf).toList();
  }

  private void export(QuorateClient client, String path, RequestWindow window)
      throws InterruptedException {
    CompletableFuture<ZnodeContent> content = ZnodeContent.read(client, path);
    window.add(
        RequestWindow.READ_BYTES,
        () -> {
          if (vanished != null && path.startsWith(vanished + "/")) {
            return; // it was created again, but a line needs its parent
          }
          try {
            print(path, client.join(content));
          } catch (NoNodeException e) {
            if (path.equals(root)) {
              throw e;
            }
            vanished = path;
          }
        });
  }

  private void print(String path, ZnodeContent content) {
    // Missing znodes were ephemeral, and only the servers can create them.
    if (content.ephemeral() || (path + "/").contains("/" + ZnodePath.MISSING + "/")) {
      ephemerals++;
      return;
    }
    requireHashes(path, content.acl());
    String below = root.equals(ZnodePath.ROOT) ? path : path.substring(root.length());
    ZnodeContent shown = needsList(path, content.acl()) ? content : content.withoutAcl();
    quorate.print(new ExportLine(below.isEmpty() ? ZnodePath.ROOT : below, shown).toJson());
    exported++;
  }

  /**
   * An import inherits a missing list. So the open list is left out unless the parent has another.
   */
  private boolean needsList(String path, List<Acl> acl) {
    while (!restricted.isEmpty() && !path.startsWith(ZnodePath.child(restricted.getFirst(), ""))) {
      restricted.pop();
    }
    if (!acl.equals(Acl.OPEN)) {
      restricted.push(path);
      return true;
    }
    return !restricted.isEmpty() && restricted.getFirst().equals(ZnodePath.parent(path));
  }

  /** A list with masked hashes would lock its users out after an import. */
  private static void requireHashes(String path, List<Acl> acl) {
    for (Acl entry : acl) {
      Identity identity = entry.identity();
      if (identity.scheme().equals(Identity.DIGEST) && identity.id().endsWith(":x")) {
        throw new CommandFailure(
            path
                + ": the server hides the password hashes in the access control list. Use"
                + " credentials that have the permission a on this znode");
      }
    }
  }
}
