package io.quorate.recipes.config.internal.protocol;

/** What a changed key means for one process. The most demanding use comes first. */
public enum Use {
  /** It has read the key at its start, so only another start can try the new value. */
  START,
  /** It can take the new value while it runs. */
  LIVE,
  /** It reads the key, and gets the same value as before. */
  SAME,
  /** It takes the key from another source. */
  OVERRIDDEN,
  /** It has never read the key. */
  UNREAD,
  /** As {@link #UNREAD}, but the key is new and nothing declares it. It may be misspelled. */
  UNKNOWN;

  /** Returns whether the process would get another value. */
  public boolean needsEvidence() {
    return this == START || this == LIVE;
  }

  public boolean reads() {
    return needsEvidence() || this == SAME;
  }
}
