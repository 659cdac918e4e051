package io.quorate.client;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.OpResult;
import java.util.List;
import java.util.Optional;

/** The results of a multi. Each operation has one, at the same index. */
public final class MultiResult {
  private final long zxid;
  final List<OpResult> results;

  MultiResult(long zxid, List<OpResult> results) {
    this.zxid = zxid;
    this.results = results;
  }

  /** {@return the zxid at which all operations took effect} */
  public long zxid() {
    return zxid;
  }

  /** {@return the number of operations} */
  public int size() {
    return results.size();
  }

  /**
   * {@return the result of the create at {@code index}}
   *
   * @param index the position of the operation in the multi, from 0
   * @throws IllegalArgumentException if that operation is of another kind
   */
  public Created created(int index) {
    return Converters.created(result(OpResult.Created.class, index), zxid);
  }

  /**
   * {@return the stat from the operation at {@code index}: after its change, or as it was read}
   *
   * @param index the position of the operation in the multi, from 0
   * @throws IllegalArgumentException if that operation returned no stat
   */
  public ZnodeStat stat(int index) {
    OpResult result = results.get(index);
    ZnodeStat stat = result.stat();
    if (stat != null) {
      return stat;
    }
    throw new IllegalArgumentException(
        "operation %d returned %s, which has no stat".formatted(index, name(result)));
  }

  /**
   * {@return the result of the get at {@code index}}
   *
   * @param index the position of the operation in the multi, from 0
   * @throws IllegalArgumentException if that operation is of another kind
   */
  public Znode znode(int index) {
    return Converters.znode(result(OpResult.Data.class, index), zxid);
  }

  /**
   * {@return the result of the exists at {@code index}; empty if the znode does not exist}
   *
   * @param index the position of the operation in the multi, from 0
   * @throws IllegalArgumentException if that operation is of another kind
   */
  public Optional<ZnodeStat> existence(int index) {
    return Converters.existence(result(OpResult.Existence.class, index), zxid);
  }

  /**
   * {@return the result of the children read at {@code index}}
   *
   * @param index the position of the operation in the multi, from 0
   * @throws IllegalArgumentException if that operation is of another kind
   */
  public ChildrenPage children(int index) {
    return Converters.childrenPage(result(OpResult.ChildNames.class, index), zxid);
  }

  /**
   * {@return the result of the getAcl at {@code index}}
   *
   * @param index the position of the operation in the multi, from 0
   * @throws IllegalArgumentException if that operation is of another kind
   */
  public ZnodeAcl acl(int index) {
    return Converters.acl(result(OpResult.AclRead.class, index), zxid);
  }

  /**
   * {@return the result of the subtreeCount at {@code index}}
   *
   * @param index the position of the operation in the multi, from 0
   * @throws IllegalArgumentException if that operation is of another kind
   */
  public long count(int index) {
    return Converters.count(result(OpResult.Count.class, index), zxid);
  }

  /**
   * {@return the result of the move at {@code index}}
   *
   * @param index the position of the operation in the multi, from 0
   * @throws IllegalArgumentException if that operation is of another kind
   */
  public Moved moved(int index) {
    return Converters.moved(result(OpResult.Moved.class, index));
  }

  private OpResult result(Class<? extends OpResult> type, int index) {
    OpResult result = results.get(index);
    if (!type.isInstance(result)) {
      throw new IllegalArgumentException(
          "operation %d returned %s, not %s".formatted(index, name(result), type.getSimpleName()));
    }
    return result;
  }

  private static String name(OpResult result) {
    return result.getClass().getSimpleName();
  }
}
