package io.quorate.recipes.history;

/** The meaning of an entry. Unless stated otherwise, {@code token} is the fencing token. */
public enum Kind {
  // ---- locks, permits, leadership and partitioned items

  /** The client has received a grant; value: the time of the request, text: {@link GrantWeight}. */
  GRANTED,

  /** The grant with this token was not the first of its turn. */
  PASSED_ON,
  /** The grant is guaranteed until a deadline; value: the deadline, text: share. */
  SAFE_UNTIL,
  /** The holder starts to release the grant or the leadership; text: share. */
  RELEASING,
  /** The holder learned that it has lost the grant; text: share. */
  LOST,

  /** A client stopped waiting, because of an interrupt or a cancelled future. */
  GIVEN_UP,

  // ---- writes that carry a token; text: {@link Entry#LATE} if the writer knew that it is late

  /** The external store accepted the write; value: when it was sent. */
  STORED,
  /**
   * The store accepted the token of a shared grant without recording it; value: when it was sent.
   */
  COMPARED,
  /** The store refused the write, because it had seen a higher token. */
  STORE_REFUSED,
  /** A guarded multi succeeded; value: its zxid. */
  GUARDED,
  /** The ensemble refused the guard. */
  GUARD_REFUSED,

  // ---- leadership

  /** A participant was told that it leads. */
  ELECTED,
  /** A participant was told that it no longer leads. */
  DEPOSED,

  // ---- configuration; subject: the path

  /** A client is about to increment the configuration value. */
  UPDATING,
  /** The update succeeded; value: version. */
  UPDATED,
  /** The update definitely failed. */
  UPDATE_REFUSED,
  /** A handle has received a newer value; token: its zxid, value: the number, text: the writer. */
  APPLIED,
  /**
   * A snapshot of two keys that are always written together; text: both values, joined by {@code
   * =}.
   */
  PICTURE,
  /** The value at the end, read linearizably; value: the number. */
  COMMITTED,
  /** The final value of a handle; value: the number. */
  SETTLED,

  // ---- discovery; subject: the service

  /** The live instances at the end; text: sorted ids, separated by spaces. */
  LIVE,
  /** The instances that a client knows at the end; text: sorted ids, separated by spaces. */
  FOUND,

  // ---- a set that is divided; subject: the partitioner

  /** A member is about to join. */
  JOINING,
  /** A member leaves voluntarily. */
  LEAVING,
  /** The items to divide at the end; text: sorted names, separated by spaces. */
  TO_DIVIDE,
  /** The items that a member owns at the end; text: sorted names, separated by spaces. */
  OWNING,

  // ---- the rest

  /** A client process was killed. */
  DIED,

  /** A client was told that its session is over. */
  SESSION_LOST,
  /** A recipe failed in an undocumented way; text: the failure. */
  UNEXPECTED,
  /** A fault was injected; subject: its kind, text: its target and duration. */
  FAULT
}
