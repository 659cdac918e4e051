package io.quorate.recipes.config.internal;

import io.quorate.client.Znode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the state of a reader before the last stage of a rollout. An undo can restore a missing
 * or invalid value, and the reader would then keep the undone one. Not thread-safe.
 *
 * @param <T> the type of the state
 */
public final class UndoPoint<T> {
  private Map<String, Znode> last = Map.of();
  private @Nullable Point<T> point;

  private record Point<T>(
      String rollout, List<String> paths, Map<String, Znode> before, Optional<T> state) {}

  /**
   * Notes the next stored values, and returns the earlier state if they undo the last stage.
   *
   * @param observer the rollout that is in its last stage, if any
   * @param state returns the present state, unless the stored values would restore it
   */
  public Optional<T> pass(
      Map<String, Znode> next, @Nullable String observer, Supplier<Optional<T>> state) {
    Map<String, Znode> before = last;
    Point<T> old = point;
    last = next;
    if (old == null && observer == null) {
      return Optional.empty();
    }
    if (old != null
        && old.paths.stream().noneMatch(path -> differs(path, old.before, next))
        && old.state.isPresent()) {
      point = null;
      return old.state;
    }
    List<String> changed =
        Stream.concat(before.keySet().stream(), next.keySet().stream())
            .filter(path -> differs(path, before, next))
            .toList();
    if (!changed.isEmpty() && (old == null || !old.rollout.equals(observer))) {
      point = observer == null ? null : new Point<>(observer, changed, before, state.get());
    }
    return Optional.empty();
  }

  private static boolean differs(String path, Map<String, Znode> one, Map<String, Znode> other) {
    return !Arrays.equals(Documents.dataOf(one.get(path)), Documents.dataOf(other.get(path)));
  }
}
