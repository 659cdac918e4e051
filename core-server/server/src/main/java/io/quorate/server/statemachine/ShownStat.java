package io.quorate.server.statemachine;

import io.quorate.data.ZnodeStat;

/** The stat of a built-in znode that shows clients something other than its stored content. */
public final class ShownStat {
  private ShownStat() {}

  /** Returns the stored stat with the version, the length and the children that a client sees. */
  public static ZnodeStat of(ZnodeStat stored, int version, int dataLength, int numChildren) {
    return new ZnodeStat(
        stored.czxid(),
        stored.mzxid(),
        stored.pzxid(),
        stored.ctimeMillis(),
        stored.mtimeMillis(),
        version,
        stored.cversion(),
        stored.aversion(),
        stored.ephemeralOwner(),
        dataLength,
        numChildren,
        stored.expiresAtMillis());
  }
}
