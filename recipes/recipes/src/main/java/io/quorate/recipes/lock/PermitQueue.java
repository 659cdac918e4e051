package io.quorate.recipes.lock;

import io.quorate.client.Op;
import io.quorate.client.Znode;
import io.quorate.recipes.Contender;
import io.quorate.recipes.CountMismatchException;
import io.quorate.recipes.internal.Decision;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.QueueView;
import io.quorate.recipes.internal.RequestNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Grants permits to all requests for which they suffice, counted from the front of the queue.
 *
 * <p>The names say how many permits each request asks for: {@code permits-3-0000000042}.
 *
 * <p>A release wakes one waiter: the first waiter watches the directory, and each other one the
 * waiter before it, which writes to its znode when it is granted.
 *
 * @param permits the number that the own request asks for
 * @param expected the limit that the user expects; 0 if it was found to be right before
 */
record PermitQueue(String directory, int permits, int expected) {
  private static final String PREFIX = RequestNames.PERMITS;

  static String prefix(int permits) {
    return PREFIX + permits + "-";
  }

  /**
   * Returns the prefix of a name in the queue, with the number of permits; null for other names.
   */
  static @Nullable String labelOf(String name) {
    int end = name.indexOf('-', PREFIX.length());
    return name.startsWith(PREFIX) && end > 0 && permitsOf(name.substring(0, end + 1)) > 0
        ? name.substring(0, end + 1)
        : null;
  }

  /** Returns how many permits a prefix asks for, or 0 if it does not belong to the queue. */
  private static int permitsOf(String prefix) {
    try {
      int parsed = Integer.parseInt(prefix.substring(PREFIX.length(), prefix.length() - 1));
      return prefix(parsed).equals(prefix) ? parsed : 0;
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  static long sum(List<Contender> contenders) {
    return contenders.stream().mapToLong(each -> permitsOf(each.label())).sum();
  }

  /** Returns the first contenders, as many as ask together for no more than {@code limit}. */
  static List<Contender> within(List<Contender> contenders, int limit) {
    int count = 0;
    long left = limit;
    while (count < contenders.size() && permitsOf(contenders.get(count).label()) <= left) {
      left -= permitsOf(contenders.get(count).label());
      count++;
    }
    return contenders.subList(0, count);
  }

  Decision decide(QueueView queue) {
    Znode znode = queue.directory();
    StoredLimit stored = znode == null ? null : StoredLimit.parse(znode.data());
    if (znode == null || stored == null || (expected != 0 && stored.limit() != expected)) {
      return Decision.refuse(
          Numbers.mismatch(
              "the limit of semaphore " + directory,
              expected == 0 ? permits : expected,
              stored == null ? List.of() : List.of(stored.limit())));
    }
    if (permits > stored.limit()) {
      return Decision.refuse(
          new CountMismatchException(
              "%d permits of semaphore %s were requested, but its limit is %d"
                  .formatted(permits, directory, stored.limit()),
              permits,
              stored.limit()));
    }
    long before = sum(queue.contenders().subList(0, queue.index()));
    if (before + permits <= stored.limit()) {
      // If the limit was read separately, it may not belong to these names.
      return queue.atOneZxid()
          ? Decision.grant()
          : new Decision.Granted(List.of(Op.check(directory, znode.stat().version())));
    }
    Contender previous = queue.previous();
    return previous == null || before <= stored.highest()
        ? new Decision.Wait("")
        : Decision.waitFor(previous);
  }

  /**
   * The data in the znode of a semaphore: {@code "limit"} or {@code "limit highest"}, in decimal.
   *
   * @param limit how many permits clients can hold from now on
   * @param highest the largest limit so far. Requests further back in the queue hold no permits
   */
  record StoredLimit(int limit, int highest) {
    static StoredLimit of(int limit) {
      return new StoredLimit(limit, limit);
    }

    /** Returns null if {@code data} is not a limit. */
    static @Nullable StoredLimit parse(byte @Nullable [] data) {
      List<Integer> numbers = Numbers.parse(data);
      if (numbers.isEmpty() || numbers.size() > 2) {
        return null;
      }
      int limit = numbers.get(0);
      int highest = numbers.get(numbers.size() - 1);
      return limit < 1 || highest < limit ? null : new StoredLimit(limit, highest);
    }

    StoredLimit changedTo(int another) {
      return new StoredLimit(another, Math.max(highest, another));
    }

    byte[] bytes() {
      return limit == highest ? Numbers.bytes(limit) : Numbers.bytes(limit, highest);
    }
  }
}
