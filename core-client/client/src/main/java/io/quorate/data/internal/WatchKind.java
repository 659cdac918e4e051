package io.quorate.data.internal;

import org.jspecify.annotations.Nullable;

/** What a watch reports, and whether it fires more than once. */
public enum WatchKind {
  /**
   * Fires once, when the data changes or the znode is deleted. A get sets it, and so does an exists
   * if the znode exists.
   */
  DATA(1, true),
  /** Fires once, when the znode is created. An exists sets it if the znode does not exist. */
  EXIST(2, true),
  /**
   * Fires once, when a child is created or deleted, or the znode itself is deleted. A children read
   * sets it.
   */
  CHILDREN(3, true),
  /**
   * Fires whenever the znode is created or deleted, its data changes, or a child is created or
   * deleted.
   */
  PERSISTENT(4, false),

  /**
   * Fires whenever the znode or one below it is created or deleted, or changes its data. There are
   * no separate events for changes of children.
   */
  PERSISTENT_RECURSIVE(5, false);

  private final int wireNumber;
  private final boolean oneShot;

  WatchKind(int wireNumber, boolean oneShot) {
    this.wireNumber = wireNumber;
    this.oneShot = oneShot;
  }

  /** {@return the number in messages} */
  public int wireNumber() {
    return wireNumber;
  }

  /** {@return whether the watch ends with its first event} */
  public boolean isOneShot() {
    return oneShot;
  }

  /**
   * {@return the kind of watch that a read with this result can set; null if none}
   *
   * @param op the read
   * @param result its result
   */
  public static @Nullable WatchKind setBy(ReadOp op, OpResult result) {
    if (result instanceof OpResult.Failure) {
      return null;
    }
    if (op instanceof ReadOp.Exists) {
      return result.stat() == null ? EXIST : DATA;
    }
    if (op instanceof ReadOp.Get) {
      return DATA;
    }
    return op instanceof ReadOp.Children ? CHILDREN : null;
  }

  /**
   * {@return the kind with this number}
   *
   * @param number the number in a message or in the log
   * @throws IllegalArgumentException if there is none
   */
  public static WatchKind ofWireNumber(int number) {
    return WireNumbers.find(values(), WatchKind::wireNumber, number, "unknown watch kind");
  }
}
