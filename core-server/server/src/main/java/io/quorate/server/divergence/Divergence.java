package io.quorate.server.divergence;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.StateDigest;
import java.util.Locale;

/**
 * Why a server stops and rebuilds its state from its own disk.
 *
 * @param found this server's state
 * @param expectedDigest what the majority has there, or what a walk over the state itself gives
 * @param trustedZxid last zxid at which the state agreed with the others; newer snapshots are not
 *     used
 */
public record Divergence(StateDigest found, long expectedDigest, long trustedZxid) {

  /** For operators. */
  public String describe() {
    return String.format(
        Locale.ROOT,
        "the state at %s has digest %x (version %d) instead of %x",
        Zxid.format(found.zxid()),
        found.digest(),
        found.version(),
        expectedDigest);
  }
}
