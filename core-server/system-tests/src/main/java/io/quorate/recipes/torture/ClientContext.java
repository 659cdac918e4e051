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
 * One client from the start of its process to its end, with what its jobs need. Any thread.
 *
 * @param name of the client and its incarnation, {@code c2.1/3}
 * @param id of the client, the same in each incarnation
 * @param incarnation from 1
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

  /** Something that is true at this moment. */
  Entry entry(Kind kind, String subject, long value, String text) {
    return new Entry(System.nanoTime(), name, kind, subject, 0, value, text);
  }

  /** Dice of its own for each user. */
  SplittableRandom dice(String user) {
    return new SplittableRandom((name + user).hashCode());
  }

  /** Something takes that long. */
  void spend(long millis) {
    LockSupport.parkNanos(Duration.ofMillis(millis).toNanos());
  }

  /**
   * A failure of a call: without a word if calls may fail like this while a session or all servers
   * are away.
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

  /** Whether that failure leaves open what happened. */
  static boolean isUnknown(Throwable failure) {
    return failure instanceof OutcomeUnknownException
        || failure.getCause() instanceof OutcomeUnknownException;
  }
}
