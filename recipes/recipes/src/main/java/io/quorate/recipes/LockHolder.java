package io.quorate.recipes;

import io.quorate.client.Znode;
import io.quorate.data.internal.Zxid;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A client that holds a lock, or waits for it.
 *
 * @param clientName the name of the client
 * @param sessionId the session whose end releases the lock
 * @param fencingToken the token of the request's first grant. If the client passes the lock among
 *     its threads, their later grants have higher tokens
 * @param sinceMillis when it requested the lock, by the wall clock of the leader
 * @param waiting the further calls that wait inside this client, without a request of their own.
 *     This can be a second behind
 * @param idle whether it only caches the lock and does not use it. This can be two seconds behind,
 *     and an occasional short use does not change it
 */
public record LockHolder(
    String clientName,
    long sessionId,
    long fencingToken,
    long sinceMillis,
    int waiting,
    boolean idle) {
  /** Follows the client's name in the data of its znode, on a line of its own. */
  private static final Pattern STATE = Pattern.compile("\\n(?:idle|([0-9]{1,9}) waiting)\\z");

  private static final int SHOWN_CHARACTERS = 100;

  /**
   * {@return the client that made a request}
   *
   * @param znode the znode of the request
   */
  public static LockHolder of(Znode znode) {
    byte[] data = znode.data();
    String text = data == null ? "?" : new String(data, StandardCharsets.UTF_8);
    Matcher state = STATE.matcher(text);
    boolean hasState = state.find();
    String waiting = hasState ? state.group(1) : null;
    return new LockHolder(
        hasState ? text.substring(0, state.start()) : text,
        znode.stat().ephemeralOwner(),
        znode.stat().czxid(),
        znode.stat().ctimeMillis(),
        waiting == null ? 0 : Integer.parseInt(waiting),
        hasState && waiting == null);
  }

  /**
   * {@return the name of the client in the data of a request's znode}
   *
   * @param data see {@link #data}
   */
  public static String nameIn(byte[] data) {
    return STATE.matcher(new String(data, StandardCharsets.UTF_8)).replaceFirst("");
  }

  /**
   * {@return the data of a request's znode, as {@link #of} reads it}
   *
   * @param clientName see {@link #clientName}
   * @param waiting see {@link #waiting}
   * @param idle see {@link #idle}
   */
  public static byte[] data(String clientName, int waiting, boolean idle) {
    String state = waiting > 0 ? "\n" + waiting + " waiting" : idle ? "\nidle" : "";
    return (clientName + state).getBytes(StandardCharsets.UTF_8);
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
            idle ? " (idle)" : "");
  }
}
