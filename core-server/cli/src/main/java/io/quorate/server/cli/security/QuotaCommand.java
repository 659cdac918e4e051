package io.quorate.server.cli.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.NotEmptyException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.cli.znode.Subtree;
import io.quorate.server.statemachine.QuotaLimits;
import io.quorate.server.tree.SystemPaths;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate quota}. The quota of a subtree consists of two znodes below {@code
 * /zookeeper/quota}: one has the limits, the servers show the usage in the other.
 */
@Command(
    name = "quota",
    header = "Limit the size of a subtree",
    footer = "quorate quota set /app --count-hard 10000",
    description = {
      "Limits the number of znodes and the amount of data in a subtree.",
      "Quotas are stored below /zookeeper/quota. Servers refuse writes that exceed a hard limit."
    })
@Traits(group = Traits.Group.SECURITY)
public record QuotaCommand(QuorateCommand quorate) {

  @KeepsData
  @Command(
      name = "list",
      header = "List limits and usage",
      footer = "quorate quota list",
      description = {
        "Prints limits and usage of one subtree or of all subtrees with limits.",
        "- means no limit, or a usage that you may not read. The exit code is 1 if PATH has no"
            + " limits."
      })
  void list(
      @Parameters(paramLabel = "PATH", arity = "0..1", description = "Default: all")
          @Nullable String path)
      throws InterruptedException {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of("COUNT", "COUNT-HARD", "BYTES", "BYTES-HARD", "COUNT-USED", "BYTES-USED", "PATH"));
    if (path == null) {
      Subtree quotas = new Subtree(quorate.client.connectAtRoot(), SystemPaths.QUOTAS);
      Subtree.Walk walk = quotas.walk();
      for (String at = walk.next(); at != null; at = walk.next()) {
        if (at.endsWith(SystemPaths.LIMITS)) {
          rows.add(row(quotas.client(), ZnodePath.parent(at)));
        }
      }
    } else {
      String quota = quotaOf(path);
      QuorateClient client = quorate.client.connectAtRoot();
      if (client.exists(quota + SystemPaths.LIMITS).isEmpty()) {
        throw missing(client, path);
      }
      rows.add(row(client, quota));
    }
    TextTable.lines(rows).forEach(quorate::print);
  }

  private static List<String> row(QuorateClient client, String quota) throws InterruptedException {
    QuotaLimits limits = read(client, quota + SystemPaths.LIMITS);
    QuotaLimits used = read(client, quota + SystemPaths.USAGE);
    return List.of(
        text(limits.count()),
        text(limits.countHard()),
        text(limits.bytes()),
        text(limits.bytesHard()),
        text(used.count()),
        text(used.bytes()),
        quota.equals(SystemPaths.QUOTAS)
            ? ZnodePath.ROOT
            : quota.substring(SystemPaths.QUOTAS.length()));
  }

  static String text(long value) {
    return value == QuotaLimits.NONE ? "-" : Long.toString(value);
  }

  @Command(
      name = "set",
      header = "Set the limits of a subtree",
      footer = "quorate quota set /app --count-hard 10000",
      description = "Sets limits of a subtree. Other limits are not changed. -1 removes a limit.")
  void set(
      @Parameters(paramLabel = "PATH") String path,
      @Option(
              names = "--count-hard",
              paramLabel = "N",
              description = "Maximum number of znodes, including PATH.")
          @Nullable Long countHard,
      @Option(
              names = "--bytes-hard",
              paramLabel = "N",
              description = "Maximum bytes of all data, long paths and long access control lists.")
          @Nullable Long bytesHard)
      throws InterruptedException {
    if (countHard == null && bytesHard == null) {
      throw new IllegalArgumentException("a limit is missing: --count-hard or --bytes-hard");
    }
    String quota = quotaOf(path);
    QuorateClient client = quorate.client.connectAtRoot();
    while (true) {
      QuotaLimits before = read(client, quota + SystemPaths.LIMITS);
      QuotaLimits after =
          new QuotaLimits(
              before.count(),
              before.bytes(),
              limit("--count-hard", countHard, before.countHard()),
              limit("--bytes-hard", bytesHard, before.bytesHard()));
      if (!Subtree.exists(client, resolve(path))) {
        throw missing(client, path);
      }
      try {
        client.multi(changes(client, quota, after));
        return;
      } catch (NoAuthException e) {
        throw notPermitted(e, path);
      } catch (NodeExistsException | NoNodeException e) {
        // Another client has just set or removed a quota here or nearby.
        continue;
      }
    }
  }

  private static long limit(String option, @Nullable Long given, long before) {
    if (given == null) {
      return before;
    }
    if (given < QuotaLimits.NONE || given > QuotaLimits.MAX) {
      throw new IllegalArgumentException(
          "%s: expected 0 to %d, or -1 for none, found %d"
              .formatted(option, QuotaLimits.MAX, given));
    }
    return given;
  }

  /** Returns the operations for one transaction, so that a refused change leaves no znodes. */
  static List<Op> changes(QuorateClient client, String quota, QuotaLimits limits)
      throws InterruptedException {
    List<Op> ops = new ArrayList<>();
    for (String at = quota; client.exists(at).isEmpty(); at = ZnodePath.parent(at)) {
      ops.add(0, Op.create(at, null));
    }
    if (client.exists(quota + SystemPaths.USAGE).isEmpty()) {
      ops.add(Op.create(quota + SystemPaths.USAGE, "count=0,bytes=0".getBytes(US_ASCII)));
    }
    boolean isNew = client.exists(quota + SystemPaths.LIMITS).isEmpty();
    byte[] text = limits.encode();
    ops.add(
        isNew
            ? Op.create(quota + SystemPaths.LIMITS, text)
            : Op.set(quota + SystemPaths.LIMITS, text));
    return ops;
  }

  @Command(
      name = "delete",
      header = "Delete all limits of a subtree",
      footer = "quorate quota delete /app",
      description = "Deletes all limits of a subtree.")
  void delete(@Parameters(paramLabel = "PATH") String path) throws InterruptedException {
    String quota = quotaOf(path);
    QuorateClient client = quorate.client.connectAtRoot();
    try {
      client.delete(quota + SystemPaths.LIMITS);
    } catch (NoAuthException e) {
      throw notPermitted(e, path);
    } catch (NoNodeException e) {
      throw missing(client, path);
    }
    try {
      client.delete(quota + SystemPaths.USAGE);
      for (String at = quota; !at.equals(SystemPaths.QUOTAS); at = ZnodePath.parent(at)) {
        client.delete(at);
      }
    } catch (NotEmptyException | NoNodeException e) {
      // Another quota needs the znode, or another client has deleted it.
      return;
    }
  }

  /** Returns the znode that contains the quota of a subtree. */
  private String quotaOf(String path) {
    String problem = ZnodePath.problemWith(path);
    if (problem != null) {
      throw new IllegalArgumentException("PATH: " + problem + ": '" + path + "'");
    }
    String resolved = resolve(path);
    if (ZnodePath.isInSubtree(resolved, SystemPaths.ROOT)) {
      throw new IllegalArgumentException(
          "PATH: nothing below /zookeeper is limited, found '" + path + "'");
    }
    return resolved.equals(ZnodePath.ROOT) ? SystemPaths.QUOTAS : SystemPaths.QUOTAS + resolved;
  }

  private String resolve(String path) {
    return quorate.client.connectString().resolve(path);
  }

  static QuotaLimits read(QuorateClient client, String znode) throws InterruptedException {
    try {
      return QuotaLimits.parse(client.get(znode).data());
    } catch (NoNodeException | NoAuthException e) { // the usage needs READ on the subtree
      return QuotaLimits.parse(null);
    }
  }

  private CommandFailure missing(QuorateClient client, String path) throws InterruptedException {
    boolean exists = Subtree.exists(client, resolve(path));
    return new CommandFailure("znode " + path + (exists ? " has no quota" : " does not exist"));
  }

  private static CommandFailure notPermitted(NoAuthException refused, String path) {
    return new CommandFailure(
        refused.getMessage()
            + "; expected the role operator. Without authentication: permission a on "
            + path
            + ", which for a hard limit on / or a znode right below it must not be open to"
            + " everyone");
  }
}
