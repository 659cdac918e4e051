package io.quorate.recipes.internal.lock;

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
   * Returns the failure of a caller that expects another limit than the data has.
   *
   * @param what describes the limit, for example "the limit of semaphore /a"
   */
  public static CountMismatchException mismatch(String what, int expected, byte @Nullable [] data) {
    StoredLimit stored = parse(data);
    if (stored != null || data == null || data.length == 0) {
      return Numbers.mismatch(what, expected, stored == null ? List.of() : List.of(stored.limit));
    }
    String text = new String(data, 0, Math.min(data.length, QUOTED_BYTES_MAX), UTF_8);
    return new CountMismatchException(
        "%s: expected %d, found '%s'. If a newer build has written that, upgrade this process."
            .formatted(what, expected, text.replaceAll("\\p{C}", "?")),
        expected,
        0);
  }

  public StoredLimit changedTo(int another) {
    return new StoredLimit(another, Math.max(highest, another));
  }

  public byte[] bytes() {
    return limit == highest ? Numbers.bytes(limit) : Numbers.bytes(limit, highest);
  }
}
