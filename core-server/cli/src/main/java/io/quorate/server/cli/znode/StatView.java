package io.quorate.server.cli.znode;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.server.cli.io.Display;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The stat of a znode, with zxids and times as text.
 *
 * @param expiresAt empty without expiry
 * @param fencingToken the czxid in decimal if the znode is a request for a lock; otherwise empty
 */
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
    String expiresAt,
    String fencingToken)
    implements Display.View {

  static StatView of(String path, ZnodeStat stat) {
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
        stat.expiresAtMillis() == 0 ? "" : Instant.ofEpochMilli(stat.expiresAtMillis()).toString(),
        stat.ephemeralOwner() != 0 && LockQueue.isEntry(ZnodePath.name(path))
            ? Long.toString(stat.czxid())
            : "");
  }

  @Override
  public List<String> lines() {
    return Stream.of(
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
            "expiresAt = " + expiresAt,
            "fencingToken = " + fencingToken)
        .filter(line -> !line.endsWith(" = "))
        .toList();
  }
}
