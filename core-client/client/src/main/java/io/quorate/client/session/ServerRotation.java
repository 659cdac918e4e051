package io.quorate.client.session;

import io.quorate.data.internal.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which server to try next, and when.
 *
 * <p>The order is random, so that clients spread over the servers. The first round tries each
 * server without a delay. Then the client waits between attempts, with exponential backoff and
 * jitter. An address without a server causes no pause, except at the end of a round.
 */
final class ServerRotation {
  private static final long BACKOFF_NANOS_FIRST = 20_000_000L;
  private static final long BACKOFF_NANOS_MAX = 1_000_000_000L;
  private static final String NOT_TRIED = "not tried yet";

  private final List<String> order;
  private final LongSupplier random;

  /** The result of the last attempt for each server, in the configured order. */
  private final Map<String, String> results = new LinkedHashMap<>();

  /** The last refusal, until the same server gives another result or some server connects. */
  private SessionOutput.@Nullable Refusal refusal;

  /** The servers that have shown another ensemble in their last attempt. */
  private final Set<String> foreign = new HashSet<>();

  private final Map<String, Long> avoidedUntil = new LinkedHashMap<>();

  /** When the overloaded servers want this client back. Only a client without a session obeys. */
  private final Map<String, Long> busyUntil = new LinkedHashMap<>();

  private int next;

  /** The number of failures since a server was useful. */
  private int failures;

  ServerRotation(List<String> servers, LongSupplier random) {
    this.random = random;
    this.order = new ArrayList<>(servers);
    for (int i = order.size() - 1; i > 0; i--) {
      Collections.swap(order, i, Math.floorMod(random.getAsLong(), i + 1));
    }
    servers.forEach(server -> results.put(server, NOT_TRIED));
  }

  /** Returns the next server. Skips the busy and the avoided ones, unless there is no other. */
  String next(long now) {
    avoidedUntil.values().removeIf(until -> until <= now);
    busyUntil.values().removeIf(until -> until <= now);
    boolean hasChoice = order.stream().anyMatch(this::isPreferred);
    String server;
    do {
      server = order.get(next);
      next = (next + 1) % order.size();
    } while (hasChoice && !isPreferred(server));
    results.replace(server, NOT_TRIED, "still connecting");
    return server;
  }

  private boolean isPreferred(String server) {
    return !avoidedUntil.containsKey(server) && !busyUntil.containsKey(server);
  }

  void busy(String server, long untilNanos) {
    busyUntil.put(server, untilNanos);
  }

  /** Returns the earliest time at which a server is not busy, but not one before {@code nanos}. */
  long freeAt(long nanos) {
    return busyUntil.size() < results.size()
        ? nanos
        : Math.max(nanos, Collections.min(busyUntil.values()));
  }

  /** Skips a silent server for a while. Each attempt there would cost a whole timeout. */
  void avoid(String server, long untilNanos) {
    avoidedUntil.put(server, untilNanos);
  }

  /** Notes that the session has a connection to this server. */
  void connected(String server) {
    results.put(server, "connected");
    refusal = null;
    foreign.clear();
    busyUntil.clear();
  }

  /** Whether every server belongs to an ensemble that the client cannot use. */
  boolean areAllForeign() {
    return foreign.size() == results.size();
  }

  /** Another ensemble could not continue the lost session, but it may open a new one. */
  void sessionLost() {
    foreign.clear();
    if (refusal != null && refusal.code() == ErrorCode.OTHER_ENSEMBLE) {
      refusal = null;
    }
  }

  /** Notes that a server was useful for the session, which resets the backoff. */
  void succeeded() {
    failures = 0;
  }

  /**
   * Notes that an attempt or a connection has failed, and returns how long to wait before the next
   * attempt, in nanoseconds.
   *
   * @param said the answer of the server if it refused the session; otherwise null
   * @param reached whether the server had accepted the connection
   */
  long failed(String server, String cause, SessionOutput.@Nullable Refusal said, boolean reached) {
    results.put(server, cause);
    if (said != null && said.code() == ErrorCode.OTHER_ENSEMBLE) {
      foreign.add(server);
    } else {
      foreign.remove(server);
    }
    if (said != null || (refusal != null && refusal.server().equals(server))) {
      refusal = said;
    }
    failures++;
    if (failures < order.size() || (!reached && failures % order.size() != 0)) {
      return 0;
    }
    int round = rounds() - 1;
    long backoff = Math.min(BACKOFF_NANOS_MAX, BACKOFF_NANOS_FIRST << Math.min(round, 16));
    return backoff / 2 + Math.floorMod(random.getAsLong(), backoff / 2);
  }

  /** Returns the last refusal of a session; null if another result has replaced it. */
  SessionOutput.@Nullable Refusal refusal() {
    return refusal;
  }

  /** Returns in how many rounds every server has failed since one was useful. */
  int rounds() {
    return failures / order.size();
  }

  /** Lists each server with the result of its last attempt. */
  String describe() {
    StringJoiner text = new StringJoiner("; ");
    results.forEach((server, result) -> text.add(server + ": " + result));
    return text.toString();
  }
}
