package io.quorate.data;

/**
 * A change that a watch reports.
 *
 * @param type what happened to the znode
 * @param path the path of the znode that changed
 * @param zxid the zxid of the change
 */
public record WatchEvent(Type type, String path, long zxid) {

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
