package io.quorate.recipes.queue.internal;

import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;

/**
 * One place in a folder of ephemeral znodes. The last name is the front of the line. Each place
 * watches the next two, so a departure wakes two consumers, however long the line is.
 *
 * <p>Confined to the I/O thread.
 */
final class ConsumerLine {
  /** The rank of all places behind the first two. */
  static final int BEHIND = 2;

  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Pattern PLACE = Pattern.compile("([0-9a-f]{16})+");

  /** Leaves room for some foreign znodes. */
  private static final int PAGE = 8;

  private final QueueCore core;
  private final String folder;
  private final String name;
  private final IntConsumer onRank;
  private final Set<String> watched = new HashSet<>();
  private boolean hasLeft;

  /**
   * @param onRank gets 0 at the front, 1 behind it, or {@link #BEHIND}; perhaps several times
   */
  ConsumerLine(QueueCore core, String folder, String name, IntConsumer onRank) {
    this.core = core;
    this.folder = folder;
    this.name = name;
    this.onRank = onRank;
  }

  String path() {
    return folder + "/" + name;
  }

  void look() {
    if (hasLeft) {
      return;
    }
    Futures.then(
        core.untimed.childrenPageAsync(folder, name, PAGE),
        core.loop,
        page -> {
          if (!hasLeft) {
            List<String> ahead =
                page.names().stream().filter(PLACE.asMatchPredicate()).limit(BEHIND).toList();
            ahead.stream().filter(watched::add).forEach(this::watch);
            onRank.accept(ahead.size());
          }
        },
        failure -> lookLater());
  }

  private void watch(String other) {
    Runnable changed =
        () -> {
          watched.remove(other);
          look();
        };
    // Unlike exists, get leaves no watch on a name that never comes back.
    Futures.then(
        core.untimed.getAsync(folder + "/" + other, event -> changed.run()),
        core.loop,
        present -> {},
        failure -> {
          if (Futures.isGone(failure)) {
            changed.run();
          } else {
            watched.remove(other);
            lookLater();
          }
        });
  }

  private void lookLater() {
    if (!hasLeft) {
      core.io.spi().schedule(RETRY, this::look);
    }
  }

  void leave() {
    hasLeft = true;
  }
}
