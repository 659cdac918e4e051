package io.quorate.recipes.lock.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A grant without a queue, as an operator has seen it: an item of a partitioner, or the run of a
 * job. Its holder has created an ephemeral znode with a fixed name. After a {@link Break}, a znode
 * with an expiry has that name.
 */
public record Claim(String path, Znode znode) {
  /** The name of a job's run. */
  public static final String RUN = "job-run";

  /** Begins the name of an owned item. */
  public static final String ITEM = "item-";

  /** The name of a partitioner's list of items. */
  public static final String ITEMS = "partition-items";

  /** Begins the name of a partitioner's member. */
  public static final String MEMBER = "member-";

  /** Reads the claims of a partitioner or a job, or the claim at this very path. */
  public static CompletableFuture<List<Claim>> all(QuorateClient client, String path) {
    return RemoteTree.read(client, tree -> all(tree, path));
  }

  private static List<Claim> all(ZnodeReader tree, String path) {
    List<String> paths = new ArrayList<>(List.of(path));
    tree.children(path).forEach(name -> paths.add(ZnodePath.child(path, name)));
    List<Claim> found = new ArrayList<>();
    for (String each : paths) {
      Znode znode = isAt(tree, each) ? tree.get(each) : null;
      if (znode != null) {
        found.add(new Claim(each, znode));
      }
    }
    return found;
  }

  static boolean fits(String name) {
    return name.equals(RUN) || name.startsWith(ITEM);
  }

  /** Applications use names such as "item-1" too, so an item counts only in a partitioner. */
  static boolean isAt(ZnodeReader tree, String path) {
    if (path.equals(ZnodePath.ROOT) || !fits(ZnodePath.name(path))) {
      return false;
    }
    ZnodeStat stat = tree.stat(path);
    return stat != null
        && (stat.ephemeralOwner() != 0 || stat.expiresAtMillis() != 0)
        && (ZnodePath.name(path).equals(RUN) || isPartitioner(tree, ZnodePath.parent(path)));
  }

  private static boolean isPartitioner(ZnodeReader tree, String path) {
    return tree.stat(ZnodePath.child(path, ITEMS)) != null
        || tree.page(path, MEMBER, 1).stream().anyMatch(name -> name.startsWith(MEMBER));
  }

  /** Returns false for the placeholder of a break. */
  public boolean isHeld() {
    return znode.stat().ephemeralOwner() != 0;
  }

  /** Returns the fencing token of the holder. */
  public long token() {
    return znode.stat().czxid();
  }

  Ephemeral ephemeral() {
    return new Ephemeral(path, token(), znode.stat().ephemeralOwner());
  }

  @Override
  public String toString() {
    byte[] owner = znode.data();
    return path + " of '" + (owner == null ? "?" : new String(owner, UTF_8)) + "'";
  }
}
