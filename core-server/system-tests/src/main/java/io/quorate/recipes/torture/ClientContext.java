package io.quorate.recipes.torture;

import io.quorate.Quorate;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.Kind;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * One incarnation of a client, with everything that its jobs need. Thread-safe.
 *
 * @param name the client and its incarnation, for example {@code c2.1/3}
 * @param id the client's id, which is the same in each incarnation
 * @param incarnation counted from 1
 */
record ClientContext(
    String name,
    String id,
    int incarnation,
    QuorateClient client,
    HistoryFile history,
    FencedStore.Access store) {

  Quorate recipes() {
    return Quorate.on(client);
  }

  void note(Kind kind, String subject, long token, long value, String text) {
    history.note(name, kind, subject, token, value, text);
  }

  /** Returns a history entry with the current time. */
  Entry entry(Kind kind, String subject, long value, String text) {
    return new Entry(System.nanoTime(), name, kind, subject, 0, value, text);
  }

  /** Returns a separate random generator for each user. */
  SplittableRandom dice(String user) {
    return new SplittableRandom((name + user).hashCode());
  }

  /** Simulates work that takes the given time. */
  void spend(long millis) {
    LockSupport.parkNanos(Duration.ofMillis(millis).toNanos());
  }

  /**
   * Records a failed call, unless such a failure is expected when the session is lost or no server
   * is reachable.
   */
  void failed(String what, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    boolean announced =
        cause instanceof SessionLostException
            || cause instanceof UnavailableException
            || cause instanceof OutcomeUnknownException;
    if (!announced) {
      note(Kind.UNEXPECTED, what, 0, 0, String.valueOf(cause));
    }
  }

  /** Whether this failure leaves the outcome of the call unknown. */
  static boolean isUnknown(Throwable failure) {
    return failure instanceof OutcomeUnknownException
        || failure.getCause() instanceof OutcomeUnknownException;
  }
}
