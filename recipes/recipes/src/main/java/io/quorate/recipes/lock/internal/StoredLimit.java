package io.quorate.recipes.lock.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.recipes.CountMismatchException;
import io.quorate.recipes.internal.Numbers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data in the znode of a semaphore: {@code "limit"} or {@code "limit highest"}, in decimal.
 *
 * @param limit how many permits clients can hold from now on
 * @param highest the largest limit so far. Requests further back in the queue hold no permits
 */
public record StoredLimit(int limit, int highest) {
  private static final int QUOTED_BYTES_MAX = 40;

  public static StoredLimit of(int limit) {
    return new StoredLimit(limit, limit);
  }

  /** Returns null if {@code data} is not a limit. */
  public static @Nullable StoredLimit parse(byte @Nullable [] data) {
    List<Integer> numbers = Numbers.parse(data);
    if (numbers.isEmpty() || numbers.size() > 2) {
      return null;
    }
    int limit = numbers.get(0);
    int highest = numbers.get(numbers.size() - 1);
    return limit < 1 || highest < limit ? null : new StoredLimit(limit, highest);
  }

  /**
   * Returns the failure for data that is not a limit.
   *
   * @param needed the number that the caller uses
   */
  public static CountMismatchException unreadable(String path, int needed, byte @Nullable [] data) {
    String text =
        data == null ? "" : new String(data, 0, Math.min(data.length, QUOTED_BYTES_MAX), UTF_8);
    return new CountMismatchException(
        ("Semaphore %s stores '%s' instead of a limit. If a newer build has written that, upgrade"
                + " this process.")
            .formatted(path, text.replaceAll("\\p{C}", "?")),
        needed,
        0);
  }

  public StoredLimit changedTo(int another) {
    return new StoredLimit(another, Math.max(highest, another));
  }

  public byte[] bytes() {
    return limit == highest ? Numbers.bytes(limit) : Numbers.bytes(limit, highest);
  }
}
