package io.quorate.data;

/**
 * A change that a watch reports.
 *
 * @param path the path of the znode that changed
 * @param zxid the zxid of the change
 */
public record WatchEvent(Type type, String path, long zxid) {

  /** What happened to the znode. The numbers are those of ZooKeeper. */
  public enum Type {
    NODE_CREATED(1),
    NODE_DELETED(2),
    NODE_DATA_CHANGED(3),
    NODE_CHILDREN_CHANGED(4);

    private final int wireNumber;

    Type(int wireNumber) {
      this.wireNumber = wireNumber;
    }

    public int wireNumber() {
      return wireNumber;
    }

    /**
     * Returns the type with this number.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Type ofWireNumber(int number) {
      for (Type type : values()) {
        if (type.wireNumber == number) {
          return type;
        }
      }
      throw new IllegalArgumentException("unknown event type " + number);
    }
  }
}
