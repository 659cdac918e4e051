package io.quorate.server.base;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Counts the memory that only open views keep alive: the old versions of all parts that have
 * changed since. A part counts once, however many views see it.
 *
 * <p>The views that see a part are always consecutive. So each part is charged to the newest of
 * them, together with the generation of the oldest. When a view ends, the view before it inherits
 * the parts that it sees too. Confined to the writer's thread.
 */
public final class OpenViews {
  /** Tells whether a view has exactly this object at a key. */
  @FunctionalInterface
  public interface Sight {
    boolean sees(byte[] key, Object part);
  }

  /**
   * @param charges bytes by the generation of the oldest view that sees them
   */
  private record View(Generations.Pin pin, Sight sight, Map<Long, Long> charges) {}

  /** The oldest one first. */
  private final List<View> views = new ArrayList<>();

  /** Charges for the newest view that {@link #rollBack} can still take back. */
  private final Map<Long, Long> recent = new HashMap<>();

  private long bytes;

  OpenViews() {}

  /** Counts the view of the newest pin until the pin is closed or revoked. */
  public void add(Generations.Pin pin, Sight sight) {
    forgetEnded();
    views.add(new View(pin, sight, new HashMap<>()));
  }

  /** A part with a stamp of {@link Generations} is no longer in the current structure. */
  public void retire(long stamp, long partBytes) {
    if (!views.isEmpty()) {
      charge(view -> view.pin().generation() >= stamp, partBytes);
    }
  }

  /** A part without a stamp is no longer in the current structure. */
  public void retire(byte[] key, Object part, long partBytes) {
    if (!views.isEmpty()) {
      charge(view -> view.sight().sees(key, part), partBytes);
    }
  }

  private void charge(Predicate<View> sees, long partBytes) {
    int oldest = views.size() - 1;
    if (!isSeenUpTo(oldest, sees)) {
      return;
    }
    for (int low = 0; low < oldest; ) {
      int middle = (low + oldest) >>> 1;
      if (isSeenUpTo(middle, sees)) {
        oldest = middle;
      } else {
        low = middle + 1;
      }
    }
    recent.merge(views.get(oldest).pin().generation(), partBytes, Long::sum);
  }

  /**
   * Whether an open view at or before an index sees a part. A closed view must not be read, because
   * the writer changes its pages in place.
   */
  private boolean isSeenUpTo(int index, Predicate<View> sees) {
    for (int i = index; i >= 0; i--) {
      if (!views.get(i).pin().isClosed()) {
        return sees.test(views.get(i));
      }
    }
    return false;
  }

  /** The parts that were retired since the newest pin are back in the current structure. */
  public void rollBack() {
    recent.clear();
  }

  /** Makes the recent charges final. */
  void settle() {
    if (!recent.isEmpty()) {
      Map<Long, Long> charges = views.get(views.size() - 1).charges();
      recent.forEach(
          (oldest, charged) -> {
            charges.merge(oldest, charged, Long::sum);
            bytes += charged;
          });
      recent.clear();
    }
  }

  /** Returns the approximate memory that would be free without the open views. */
  public long retainedBytes() {
    forgetEnded();
    return bytes;
  }

  /**
   * Revokes the oldest views until the others retain at most so many bytes. Long before that, it
   * asks the readers of all views to hurry.
   */
  public void limitTo(long bytesMax) {
    if (retainedBytes() > bytesMax / 8) {
      views.forEach(view -> view.pin().hurry());
    }
    while (bytes > bytesMax) {
      views.get(0).pin().revoke();
      forget(0);
    }
  }

  /** Revokes all views, because each of them would soon retain a whole state. */
  public void revokeAll() {
    forgetEnded();
    views.forEach(view -> view.pin().revoke());
    views.clear();
    bytes = 0;
  }

  private void forgetEnded() {
    settle();
    for (int i = views.size() - 1; i >= 0; i--) {
      if (views.get(i).pin().isClosed()) {
        forget(i);
      }
    }
  }

  private void forget(int index) {
    View ended = views.remove(index);
    ended.pin().forgetReaders();
    View before = index == 0 ? null : views.get(index - 1);
    ended
        .charges()
        .forEach(
            (oldest, charged) -> {
              if (before != null && oldest <= before.pin().generation()) {
                before.charges().merge(oldest, charged, Long::sum);
              } else {
                bytes -= charged;
              }
            });
  }
}
