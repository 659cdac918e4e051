package io.quorate.recipes;

import io.quorate.client.Znode;
import io.quorate.data.Zxid;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * A client that holds a lock, or waits for it.
 *
 * @param clientName the name of the client
 * @param sessionId the session whose end releases the lock
 * @param fencingToken of its grant; if it waits, of its next grant
 * @param sinceMillis when it requested the lock, by the wall clock of the leader
 * @param idle whether it only caches the lock and does not use it. This can be two seconds behind,
 *     and an occasional short use does not change it
 */
public record LockHolder(
    String clientName, long sessionId, long fencingToken, long sinceMillis, boolean idle) {
  /** Follows the client's name in the data of its znode while the holder is {@link #idle}. */
  public static final String IDLE_SUFFIX = " (idle)";

  private static final int SHOWN_CHARACTERS = 100;

  /**
   * {@return the client that made a request}
   *
   * @param znode the znode of the request
   */
  public static LockHolder of(Znode znode) {
    byte[] data = znode.data();
    String text = data == null ? "?" : new String(data, StandardCharsets.UTF_8);
    boolean idle = znode.stat().version() > 0 && text.endsWith(IDLE_SUFFIX);
    return new LockHolder(
        idle ? text.substring(0, text.length() - IDLE_SUFFIX.length()) : text,
        znode.stat().ephemeralOwner(),
        znode.stat().czxid(),
        znode.stat().ctimeMillis(),
        idle);
  }

  @Override
  public String toString() {
    return "client '%s', session %s, token %s, since %s%s"
        .formatted(
            clientName.length() > SHOWN_CHARACTERS
                ? clientName.substring(0, SHOWN_CHARACTERS) + "..."
                : clientName,
            Zxid.format(sessionId),
            fencingToken,
            Instant.ofEpochMilli(sinceMillis),
            idle ? IDLE_SUFFIX : "");
  }
}
