package io.quorate.client.session;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a client, in the order of their submission. Each one first waits to be sent, and
 * is then in flight until its response arrives. Responses arrive in the order of the requests.
 *
 * <p>Everything here is limited: the requests that wait, the writes in flight (by the server's
 * limit), the other requests in flight, and the bytes of both.
 */
final class OutgoingRequests {
  /** The largest number of requests that wait to be sent. */
  static final int QUEUED_MAX = 16_384;

  /** The largest number of bytes that wait to be sent. The last request may exceed it. */
  private static final long QUEUED_BYTES_MAX = 64L << 20;

  /** The largest number of requests in flight, not counting writes. */
  static final int OTHERS_IN_FLIGHT_MAX = 1024;

  /** The largest number of bytes in flight. A single request may exceed it. */
  static final long BYTES_IN_FLIGHT_MAX = 16L << 20;

  private static final long NEVER = Long.MAX_VALUE;

  private final ArrayDeque<Pending> queue = new ArrayDeque<>();

  /** Empty while there is no session. */
  private final ArrayDeque<Pending> inFlight = new ArrayDeque<>();

  private long queuedBytes;
  private long bytesInFlight;
  private int othersInFlight;
  private long lastXid;

  /** No later than the earliest deadline of a request that has a caller. */
  private long earliestDeadline = NEVER;

  /** How many writes of the session the server allows in flight. */
  private int writesMax;

  /** The number of the last write that was sent. */
  private long lastNumber;

  /** Every write up to this number has its response. */
  private long confirmedUpTo;

  int queued() {
    return queue.size();
  }

  int inFlight() {
    return inFlight.size();
  }

  long bytesInFlight() {
    return bytesInFlight;
  }

  long confirmedUpTo() {
    return confirmedUpTo;
  }

  long earliestDeadline() {
    return earliestDeadline;
  }

  /** Describes why callers can submit no more requests; null if they can. */
  @Nullable String overload() {
    return queue.size() >= QUEUED_MAX || queuedBytes >= QUEUED_BYTES_MAX
        ? queue.size() + " operations with " + queuedBytes + " bytes already wait to be sent"
        : null;
  }

  /** Whether a caller waits for an operation that was not sent yet. */
  boolean hasWaitingCallers() {
    for (Pending pending : queue) {
      if (pending.handle != null && !(pending.request instanceof SessionRequest.AddWatch)) {
        return true;
      }
    }
    return false;
  }

  boolean restoresWatches() {
    return all().anyMatch(Pending::restoresWatches);
  }

  // ---- to the server ----------------------------------------------------------------------------

  /** Creates a request without a caller, which does not wait in the queue. */
  Pending create(SessionRequest request) {
    return new Pending(request, null, NEVER, ++lastXid);
  }

  /**
   * Adds a request at the end of the queue.
   *
   * @param handle the caller; null if there is none
   */
  void add(SessionRequest request, @Nullable Object handle, long deadlineNanos) {
    Pending pending = new Pending(request, handle, deadlineNanos, ++lastXid);
    queue.add(pending);
    queuedBytes += pending.bytes;
    earliestDeadline = Math.min(earliestDeadline, deadlineNanos);
  }

  /** Removes the matching requests that were not sent yet, and returns them. */
  List<Pending> takeUnsent(Predicate<Pending> which) {
    List<Pending> taken = new ArrayList<>();
    Iterator<Pending> iterator = queue.iterator();
    while (iterator.hasNext()) {
      Pending pending = iterator.next();
      if (which.test(pending)) {
        iterator.remove();
        queuedBytes -= pending.bytes;
        taken.add(pending);
      }
    }
    return taken;
  }

  /** Returns the next request of the queue; null if there is none or a limit is reached. */
  @Nullable Pending nextSendable() {
    Pending next = queue.peekFirst();
    return next != null && maySend(next) ? next : null;
  }

  /** Removes the next request from the queue. */
  void removeNext() {
    queuedBytes -= queue.removeFirst().bytes;
  }

  private boolean maySend(Pending pending) {
    if (bytesInFlight > 0 && bytesInFlight + pending.bytes > BYTES_IN_FLIGHT_MAX) {
      return false;
    }
    return pending.isWrite()
        ? lastNumber - confirmedUpTo < writesMax
        : othersInFlight < OTHERS_IN_FLIGHT_MAX;
  }

  /** Notes that a request is in flight. Its first sending gives a write its number. */
  void sent(Pending pending, long now) {
    if (!pending.sent) {
      pending.sent = true;
      pending.firstSentNanos = now;
      if (pending.isWrite()) {
        pending.number = ++lastNumber;
      }
    }
    inFlight.add(pending);
    bytesInFlight += pending.bytes;
    othersInFlight += pending.isWrite() ? 0 : 1;
  }

  // ---- from the server --------------------------------------------------------------------------

  /** Returns the request that the next response belongs to; null if none is in flight. */
  @Nullable Pending oldestInFlight() {
    return inFlight.peekFirst();
  }

  /** Removes the oldest request in flight, because its response has arrived. */
  Pending takeAnswered() {
    Pending pending = inFlight.removeFirst();
    bytesInFlight -= pending.bytes;
    othersInFlight -= pending.isWrite() ? 0 : 1;
    if (pending.isWrite()) {
      confirmedUpTo = pending.number;
    }
    return pending;
  }

  /**
   * Returns the requests whose callers have waited until their deadline, in order. Removes them if
   * they were not sent, except for persistent watches. A request in flight stays, because its
   * response will still come.
   */
  List<Pending> takeExpired(long now) {
    if (now < earliestDeadline) {
      return List.of();
    }
    Predicate<Pending> isLate = pending -> pending.handle != null && now >= pending.deadlineNanos;
    List<Pending> expired = all().filter(isLate).toList();
    earliestDeadline =
        all()
            .filter(pending -> pending.handle != null && !isLate.test(pending))
            .mapToLong(pending -> pending.deadlineNanos)
            .min()
            .orElse(NEVER);
    takeUnsent(late -> isLate.test(late) && !(late.request instanceof SessionRequest.AddWatch));
    return expired;
  }

  private Stream<Pending> all() {
    return Stream.concat(inFlight.stream(), queue.stream());
  }

  // ---- connections and sessions -----------------------------------------------------------------

  /** Starts to number the writes of a new session. */
  void sessionOpened(int writesInFlightMax) {
    writesMax = writesInFlightMax;
    lastNumber = 0;
    confirmedUpTo = 0;
  }

  /** Drops the requests that are pointless on another connection. */
  void connectionLost(LongPredicate watchExists) {
    inFlight.removeIf(pending -> pending.endsWithConnection(watchExists));
  }

  /** Removes all requests in flight, so that they can be sent again in this order. */
  List<Pending> takeInFlight(int writesInFlightMax) {
    writesMax = writesInFlightMax;
    List<Pending> again = new ArrayList<>(inFlight);
    inFlight.clear();
    bytesInFlight = 0;
    othersInFlight = 0;
    return again;
  }

  /** Removes all requests, those in flight first. */
  List<Pending> takeAll() {
    List<Pending> all = takeInFlight(writesMax);
    all.addAll(takeUnsent(pending -> true));
    earliestDeadline = NEVER;
    return all;
  }
}
