package io.quorate.server.cli;

import io.quorate.data.ZnodeStat;
import io.quorate.data.Zxid;
import java.time.Instant;
import java.util.List;

/** The stat of a znode, with zxids and times as text. {@code expiresAt} is empty without expiry. */
record StatView(
    String czxid,
    String mzxid,
    String pzxid,
    Instant ctime,
    Instant mtime,
    int version,
    int cversion,
    int aversion,
    String ephemeralOwner,
    int dataLength,
    int numChildren,
    String expiresAt)
    implements Display.View {

  static StatView of(ZnodeStat stat) {
    return new StatView(
        Zxid.format(stat.czxid()),
        Zxid.format(stat.mzxid()),
        Zxid.format(stat.pzxid()),
        Instant.ofEpochMilli(stat.ctimeMillis()),
        Instant.ofEpochMilli(stat.mtimeMillis()),
        stat.version(),
        stat.cversion(),
        stat.aversion(),
        Zxid.format(stat.ephemeralOwner()),
        stat.dataLength(),
        stat.numChildren(),
        stat.expiresAtMillis() == 0 ? "" : Instant.ofEpochMilli(stat.expiresAtMillis()).toString());
  }

  @Override
  public List<String> lines() {
    List<String> lines =
        List.of(
            "czxid = " + czxid,
            "mzxid = " + mzxid,
            "pzxid = " + pzxid,
            "ctime = " + ctime,
            "mtime = " + mtime,
            "version = " + version,
            "cversion = " + cversion,
            "aversion = " + aversion,
            "ephemeralOwner = " + ephemeralOwner,
            "dataLength = " + dataLength,
            "numChildren = " + numChildren,
            "expiresAt = " + expiresAt);
    return expiresAt.isEmpty() ? lines.subList(0, lines.size() - 1) : lines;
  }
}
