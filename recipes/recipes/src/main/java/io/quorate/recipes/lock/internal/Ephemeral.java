package io.quorate.recipes.lock.internal;

import io.quorate.client.Created;
import io.quorate.client.Op;
import io.quorate.data.internal.ZnodePath;
import java.util.ArrayList;
import java.util.List;

/**
 * An ephemeral znode of this client.
 *
 * @param czxid tells it from later znodes at the same path
 * @param sessionId the session whose end deletes it
 */
public record Ephemeral(String path, long czxid, long sessionId) {
  public static Ephemeral of(Created created) {
    return new Ephemeral(created.path(), created.stat().czxid(), created.stat().ephemeralOwner());
  }

  /** Returns the last segment of the path. */
  public String name() {
    return ZnodePath.name(path);
  }

  /** Returns the {@linkplain RequestNames aliases} that were created with a request. */
  public List<Ephemeral> aliases() {
    String directory = ZnodePath.parent(path);
    return RequestNames.aliasesOf(name()).stream()
        .map(name -> new Ephemeral(ZnodePath.child(directory, name), czxid, sessionId))
        .toList();
  }

  /**
   * Returns a new list of operations that check the czxid, and delete the znode and its aliases.
   */
  List<Op> deletion() {
    return deletion(aliases());
  }

  /** Like {@link #deletion()}, with only these aliases. */
  List<Op> deletion(List<Ephemeral> aliases) {
    List<Op> ops = new ArrayList<>();
    ops.add(Op.checkCzxid(path, czxid));
    ops.add(Op.delete(path));
    aliases.forEach(alias -> ops.add(Op.delete(alias.path())));
    return ops;
  }

  /** Returns an operation that fails with {@code GrantLostException} if the znode is gone. */
  public Op guard() {
    return Op.guard(path, czxid);
  }

  /**
   * Returns an operation that always fails with {@code GrantLostException}, for a grant that was
   * released. It guards a child, which an ephemeral znode cannot have.
   */
  public Op failingGuard() {
    return Op.guard(ZnodePath.child(path, "released"), czxid);
  }
}
