package io.quorate.data;

import io.quorate.data.internal.WireNumbers;
import io.quorate.data.internal.ZnodePath;

/** The kind of a znode: persistent or ephemeral, with or without a sequence number. */
public enum CreateMode {
  /** The znode exists until it is deleted. */
  PERSISTENT(0, false, false),
  /** The ensemble deletes the znode at the end of the session. It cannot have children. */
  EPHEMERAL(1, true, false),
  /** Persistent. The server appends a sequence number of ten digits to the name. */
  PERSISTENT_SEQUENTIAL(2, false, true),
  /** Ephemeral. The server appends a sequence number of ten digits to the name. */
  EPHEMERAL_SEQUENTIAL(3, true, true),

  /** The ensemble deletes the znode some time after its last child was deleted. */
  CONTAINER(4, false, false),

  /**
   * The ensemble deletes the znode if its data does not change during its time to live, as soon as
   * it has no children.
   */
  PERSISTENT_TTL(5, false, false),

  /** Like {@link #PERSISTENT_TTL}, with a sequence number of ten digits. */
  PERSISTENT_SEQUENTIAL_TTL(6, false, true),
  /**
   * Ephemeral, for the instances of a service. If the session expires, the ensemble moves the znode
   * into the sibling folder {@link ZnodePath#MISSING}. The moved znode expires like one with {@link
   * #PERSISTENT_TTL}, unless it is deleted earlier. Clients cannot create persistent znodes with a
   * time to live in that folder. ZooKeeper does not have this mode.
   */
  EPHEMERAL_TTL(7, true, false);

  private final int wireNumber;
  private final boolean ephemeral;
  private final boolean sequential;

  CreateMode(int wireNumber, boolean ephemeral, boolean sequential) {
    this.wireNumber = wireNumber;
    this.ephemeral = ephemeral;
    this.sequential = sequential;
  }

  /** {@return the number of the mode in messages and in the log, which is that of ZooKeeper} */
  public int wireNumber() {
    return wireNumber;
  }

  /** {@return whether the ensemble deletes the znode at the end of the session} */
  public boolean isEphemeral() {
    return ephemeral;
  }

  /** {@return whether the server appends a sequence number to the name} */
  public boolean isSequential() {
    return sequential;
  }

  /** {@return whether the mode is {@link #CONTAINER}} */
  public boolean isContainer() {
    return this == CONTAINER;
  }

  /** {@return whether the mode needs a time to live} */
  public boolean hasTtl() {
    return this == PERSISTENT_TTL || this == PERSISTENT_SEQUENTIAL_TTL || this == EPHEMERAL_TTL;
  }

  /**
   * {@return the mode with this number}
   *
   * @param number the number in a message or in the log
   * @throws IllegalArgumentException if there is none
   */
  public static CreateMode ofWireNumber(int number) {
    return WireNumbers.find(
        values(), CreateMode::wireNumber, number, "expected a create mode from 0 to 7, found");
  }
}
