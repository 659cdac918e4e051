package io.quorate.recipes.history;

/** What an entry says. {@code token} is the fencing token where nothing else is said. */
public enum Kind {
  // ---- locks, permits, titles and items: whatever is granted

  /** It was granted some time ago; value: when it was asked for, text: {@link Share}. */
  GRANTED,
  /** The holder was promised that nobody else gets it before; value: until when, text: share. */
  SAFE_UNTIL,
  /** From now on the holder gives it back, or the title; text: share. */
  RELEASING,
  /** The holder was told that it is over; text: share. */
  LOST,

  /** Somebody stopped waiting for it, by an interrupt or by ending the future. */
  GIVEN_UP,

  // ---- writes that carry a token; text: {@link Entry#LATE} if the writer knew that it is late

  /** A store outside of the ensemble took the write; value: when it was sent. */
  STORED,
  /**
   * The store let somebody in whose grant others share: compared, not recorded; value: as above.
   */
  COMPARED,
  /** The store knew a greater token. */
  STORE_REFUSED,
  /** A multi with a guard was done; value: its zxid. */
  GUARDED,
  /** The ensemble refused the guard. */
  GUARD_REFUSED,

  // ---- leadership

  /** A participant was told that it leads. */
  ELECTED,
  /** A participant was told that it leads no more. */
  DEPOSED,

  // ---- work; subject: the item

  /** A producer is about to put it. */
  PUTTING,
  /** It was put. */
  PUT,
  /** It was not put, for certain. */
  PUT_REFUSED,
  /** A consumer has it; value: attempt. */
  TAKEN,
  /** A consumer is about to acknowledge it; without a further word the outcome is unknown. */
  ACKING,
  /** It was acknowledged. */
  ACKED,
  /** It was not acknowledged, for certain. */
  ACK_REFUSED,
  /** It is among the dead letters at the end. */
  DEAD,
  /** It is still there at the end, though nothing kept anybody from taking it. */
  LEFT,

  // ---- configuration; subject: the path

  /** Somebody is about to add one to the value. */
  UPDATING,
  /** Done; value: version. */
  UPDATED,
  /** Not done, for certain. */
  UPDATE_REFUSED,
  /** A handle has a newer value; token: its zxid, value: the number, text: who wrote it. */
  APPLIED,
  /** A picture of two keys that are always written together; text: both, with {@code =}. */
  PICTURE,
  /** The value at the end, read linearizably; value: the number. */
  COMMITTED,
  /** What a handle has at the end; value: the number. */
  SETTLED,

  // ---- discovery; subject: the service

  /** Instances that live at the end; text: ids, separated by spaces, in order. */
  LIVE,
  /** Instances that a client knows at the end; text: as above. */
  FOUND,

  // ---- a set that is divided; subject: the partitioner

  /** A member takes part from now on. */
  JOINING,
  /** A member leaves by its own will. */
  LEAVING,
  /** What there is to divide at the end; text: names, separated by spaces, in order. */
  TO_DIVIDE,
  /** What a member owns at the end; text: as above. */
  OWNING,

  // ---- numbers; subject: the counter

  /** Somebody is about to add one. */
  COUNTING,
  /** Done; value: the sum. */
  COUNTED,
  /** Not done, for certain. */
  COUNT_REFUSED,
  /** The sum at the end; value: the sum. */
  TOTAL,
  /** Somebody was given an id; value: the id. */
  ID_TAKEN,

  // ---- barriers, which are kept closed by grants

  /** Somebody who waited has passed; value: since when it waited. */
  PASSED,

  // ---- the rest

  /** A process of clients was killed. */
  DIED,

  /** A client was told that its session is over. */
  SESSION_LOST,
  /** A recipe failed in a way that it does not announce; text: how. */
  UNEXPECTED,
  /** Something was broken on purpose; subject: kind, text: what and for how long. */
  FAULT
}
