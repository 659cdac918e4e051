package io.quorate.client;

import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.OpResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts the results of the server to the results for callers. */
final class Converters {
  private Converters() {}

  static Created created(OpResult result, long zxid) {
    OpResult.Created created = (OpResult.Created) result;
    return new Created(created.path(), created.stat());
  }

  static Znode znode(OpResult result, long zxid) {
    OpResult.Data data = (OpResult.Data) result;
    return new Znode(data.data(), data.stat(), zxid);
  }

  static Optional<ZnodeStat> existence(OpResult result, long zxid) {
    return Optional.ofNullable(((OpResult.Existence) result).stat());
  }

  static ZnodeStat stat(OpResult result, long zxid) {
    ZnodeStat stat = result.stat();
    if (stat == null) {
      throw new IllegalStateException("no stat in " + result);
    }
    return stat;
  }

  static ChildrenPage childrenPage(OpResult result, long zxid) {
    OpResult.ChildNames names = (OpResult.ChildNames) result;
    return new ChildrenPage(names.names(), names.more(), names.stat());
  }

  static ChildrenData childrenData(OpResult result, long zxid) {
    OpResult.ChildZnodes page = (OpResult.ChildZnodes) result;
    List<ChildrenData.Child> children = new ArrayList<>(page.children().size());
    for (OpResult.ChildZnodes.Child child : page.children()) {
      OpResult.Data data = child.znode();
      children.add(new ChildrenData.Child(child.name(), data == null ? null : znode(data, zxid)));
    }
    return new ChildrenData(children, page.more());
  }

  static ZnodeAcl acl(OpResult result, long zxid) {
    OpResult.AclRead read = (OpResult.AclRead) result;
    return new ZnodeAcl(read.acl(), read.stat());
  }

  static ZnodeLifetime lifetime(OpResult result, long zxid) {
    OpResult.Lifetime read = (OpResult.Lifetime) result;
    return new ZnodeLifetime(
        read.container(),
        Duration.ofMillis(read.ttlMillis()),
        read.expiresAtMillis(),
        Duration.ofMillis(read.sessionTimeoutMillis()));
  }

  static Moved moved(OpResult result) {
    OpResult.Moved moved = (OpResult.Moved) result;
    List<Moved.Child> children = new ArrayList<>(moved.children().size());
    for (OpResult.Moved.Child child : moved.children()) {
      children.add(new Moved.Child(child.name(), child.ctimeMillis(), child.data()));
    }
    return new Moved(moved.timeMillis(), moved.blocked(), children, moved.remaining());
  }

  static Long count(OpResult result, long zxid) {
    return ((OpResult.Count) result).count();
  }

  static List<Identity> identities(OpResult result, long zxid) {
    return ((OpResult.Identities) result).identities();
  }

  @SuppressWarnings("NullAway") // Void has no other value
  static Void nothing(OpResult result, long zxid) {
    return null;
  }
}
