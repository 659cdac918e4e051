package io.quorate.data.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change that a watch reports.
 *
 * @param type what happened to the znode
 * @param path the path of the znode that changed
 * @param zxid the zxid of the change
 * @param znode the answer to a get of the path at this zxid; null if the event does not carry it
 * @param names all children after a change of the children, or all remaining siblings after a
 *     deletion, at this zxid; null if the event does not carry them
 */
public record WatchEvent(
    Type type,
    String path,
    long zxid,
    OpResult.@Nullable Data znode,
    @Nullable List<String> names) {
  /** {@return the approximate size of the znode and the names, in bytes} */
  public long contentBytes() {
    return (znode == null ? 0 : znode.bytes()) + (names == null ? 0 : Utf8Size.of(names));
  }

  /** What happened to the znode. The numbers are those of ZooKeeper. */
  public enum Type {
    /** The znode was created. */
    NODE_CREATED(1),
    /** The znode was deleted. */
    NODE_DELETED(2),
    /** The data of the znode was replaced. */
    NODE_DATA_CHANGED(3),
    /** A direct child was created or deleted. */
    NODE_CHILDREN_CHANGED(4);

    private final int wireNumber;

    Type(int wireNumber) {
      this.wireNumber = wireNumber;
    }

    /** {@return the number in messages} */
    public int wireNumber() {
      return wireNumber;
    }

    /**
     * {@return the type with this number}
     *
     * @param number the number in a message or in the log
     * @throws IllegalArgumentException if there is none
     */
    public static Type ofWireNumber(int number) {
      return WireNumbers.find(values(), Type::wireNumber, number, "unknown event type");
    }
  }
}
