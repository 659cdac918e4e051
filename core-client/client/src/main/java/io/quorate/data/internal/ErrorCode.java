package io.quorate.data.internal;

/**
 * The reason why a request has failed.
 *
 * <p>Numbers from -1000 upwards are those of ZooKeeper, the others belong to Quorate. The log
 * contains these numbers, so they never change.
 */
public enum ErrorCode {
  // ---- results from the log, the same on every server
  /** The znode, or the parent of a znode to create, does not exist. */
  NO_NODE(-101),
  /** The znode has a different version than expected. */
  BAD_VERSION(-103),
  /** The parent is ephemeral and cannot have children. */
  NO_CHILDREN_FOR_EPHEMERALS(-108),
  /** A znode with this path already exists. */
  NODE_EXISTS(-110),
  /** The znode to delete has children. */
  NOT_EMPTY(-111),
  /** The path, the mode or another argument is invalid, or the znode is protected. */
  BAD_ARGUMENTS(-8),
  /** The znode was deleted and created again, so its czxid differs from the expected one. */
  CZXID_MISMATCH(-1001),
  /** The operation would exceed a limit, such as a quota or the ephemerals of a session. */
  QUOTA_EXCEEDED(-125),
  /** The client does not have the permission for this operation. */
  NO_AUTH(-102),

  /** The access control list is empty, too long, or contains an invalid entry. */
  INVALID_ACL(-114),

  /** The znode is in a protected subtree, which does not accept this kind of transaction. */
  PROTECTED(-1013),
  /** The result is too large for one response. */
  RESULT_TOO_LARGE(-1010),

  /** Another operation of the same multi has failed, so this one was not applied. */
  MULTI_ABORTED(-2),

  // ---- errors of the session
  /** The session was closed, has expired, or never existed. */
  SESSION_EXPIRED(-112),
  /** The session has moved to another connection. */
  SESSION_MOVED(-118),
  /** The client does not know the secret of the session. */
  SESSION_SECRET_MISMATCH(-1002),
  /** An earlier write of the session is missing, so this one was not applied. Send both again. */
  WRITE_GAP(-1003),
  /** The session has too many unconfirmed writes. This one was not applied. */
  TOO_MANY_IN_FLIGHT(-1004),

  /** The server does not accept the credential, or does not know its scheme. */
  AUTH_FAILED(-115),

  // ---- errors before the log; except for OUTCOME_UNKNOWN, nothing was changed
  /** The request is too large. */
  REQUEST_TOO_LARGE(-1005),
  /** The write may or may not take effect, because the disks of the servers are full. */
  OUTCOME_UNKNOWN(-7),
  /** The server cannot decode the request, or does not expect it at this point. */
  MALFORMED(-5),
  /**
   * The server does not know the operation or the version of the protocol, or the operation needs a
   * newer version of the state machine than the one in force.
   */
  UNIMPLEMENTED(-6),
  /** The server has no leader with a majority at the moment. */
  NOT_SERVING(-1006),
  /** The server has not yet applied a change that the client has already seen. */
  SERVER_BEHIND(-1007),
  /** The server belongs to another ensemble than the one that the client has used. */
  OTHER_ENSEMBLE(-1020),
  /** The server has reached a limit. */
  OVERLOADED(-1008),
  /** The server is shutting down. */
  CLOSING(-1009),
  /** A majority of the servers has too little disk space left. */
  INSUFFICIENT_SPACE(-1011),
  /** The memory of the server is nearly full, and this client uses more than its share. */
  SHARE_EXCEEDED(-1012),
  /** A change of the members was refused, because too many of the remaining voters are down. */
  NEW_CONFIG_NO_QUORUM(-13);

  /** What to do about {@link #UNIMPLEMENTED}. */
  public static final String UPGRADE_ADVICE =
      "Upgrade all servers, and then run 'quorate upgrade finalize'.";

  private final int wireNumber;

  ErrorCode(int wireNumber) {
    this.wireNumber = wireNumber;
  }

  /** {@return the number of the code in messages and in the log} */
  public int wireNumber() {
    return wireNumber;
  }

  /**
   * {@return the code with this number}
   *
   * @param number the number in a message or in the log
   * @throws IllegalArgumentException if there is none
   */
  public static ErrorCode ofWireNumber(int number) {
    return WireNumbers.find(values(), ErrorCode::wireNumber, number, "unknown error code");
  }
}
