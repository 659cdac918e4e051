package io.quorate.recipes.internal;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Writes the znode of a configuration value. */
public final class ValueWrites {
  private ValueWrites() {}

  /** Returns the operations that create a value. The last one returns its stat. */
  public static List<Op> create(String path, byte @Nullable [] data) {
    // The second write raises the version, which distinguishes an empty text from a folder.
    Op create = Parents.child(path, data, CreateMode.PERSISTENT);
    return data != null && data.length == 0 ? List.of(create, Op.set(path, data)) : List.of(create);
  }

  /**
   * Stores one value as a release, if it is still as it was read.
   *
   * @param read null if the znode did not exist
   */
  public static CompletableFuture<Znode> replace(
      QuorateClient client,
      Op release,
      String path,
      @Nullable Znode read,
      byte[] data,
      List<Op> guards) {
    List<Op> ops = new ArrayList<>(List.of(release));
    ops.addAll(read == null ? create(path, data) : Parents.replace(path, read, data));
    int lastWrite = read == null ? ops.size() - 1 : 1;
    ops.addAll(guards);
    return client
        .multiAsync(ops)
        .thenApply(done -> new Znode(data, done.stat(lastWrite), done.zxid()));
  }
}
