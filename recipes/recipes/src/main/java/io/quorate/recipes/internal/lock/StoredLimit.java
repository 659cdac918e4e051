package io.quorate.recipes.internal.lock;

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

  public StoredLimit changedTo(int another) {
    return new StoredLimit(another, Math.max(highest, another));
  }

  public byte[] bytes() {
    return limit == highest ? Numbers.bytes(limit) : Numbers.bytes(limit, highest);
  }
}
