package io.quorate.server.node;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.SnapshotMeta;

/** The digest of a state in memory is wrong, so the memory was altered. */
public final class AlteredStateException extends RuntimeException {
  private final long digest;

  AlteredStateException(SnapshotMeta meta, long digest) {
    super(
        "the state at %s has the digest %x; expected %x, which was computed while applying"
            .formatted(Zxid.format(meta.zxid()), digest, meta.digest()));
    this.digest = digest;
  }

  /** The digest computed from the data. */
  public long digest() {
    return digest;
  }
}
