package io.quorate.recipes.torture;

import io.quorate.client.UnavailableException;
import io.quorate.recipes.Codec;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.Kind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * Increments one value, writes and rolls back two keys atomically, and watches both. It also keeps
 * them in a tree cache.
 */
final class ConfigJob implements Job {
  static final String COUNT = "/config/count";
  private static final String PAIR = "/config/pair";

  /**
   * The value of {@link #COUNT}.
   *
   * @param number the number of updates so far
   * @param writer the client that made the last update, with its own sequence number
   */
  record Count(long number, String writer) {
    static final Count NONE = new Count(0, "nobody");
    static final Codec<Count> CODEC =
        Codec.of(
            "a count",
            count -> (count.number + " " + count.writer).getBytes(StandardCharsets.UTF_8),
            bytes -> {
              String text = new String(bytes, StandardCharsets.UTF_8);
              int blank = text.indexOf(' ');
              return new Count(Long.parseLong(text.substring(0, blank)), text.substring(blank + 1));
            });
  }

  private final ClientContext context;
  private final SplittableRandom dice;
  private final Config<Count> count;
  private final ConfigTree pair;
  private final TreeCache cache;
  private final Loop loop;
  private int updates;

  ConfigJob(ClientContext context) {
    this.context = context;
    this.dice = context.dice("config");
    this.count = context.recipes().config(COUNT, Count.CODEC).initially(Count.NONE).start();
    count.onChange(now -> applied(now));
    this.pair = context.recipes().configTree(PAIR).start();
    pair.onChange(
        now ->
            context.note(
                Kind.PICTURE,
                PAIR,
                now.zxid(),
                0,
                now.get("a").orElse("none") + "=" + now.get("b").orElse("none")));
    this.cache = context.recipes().treeCache("/config").start();
    this.loop = new Loop(context, "config", this::step);
  }

  private void applied(Count now) {
    context.note(Kind.APPLIED, COUNT, 0, now.number(), now.writer());
  }

  private void step() throws InterruptedException {
    context.spend(dice.nextInt(1000));
    String mark = context.name() + "-" + updates++;
    if (dice.nextInt(4) == 0) {
      pair.update(Map.of("a", mark, "b", mark));
      if (dice.nextInt(3) == 0) {
        Releases releases = context.recipes().releases(PAIR);
        releases.rollbackTo(releases.newest() - 1).publish();
      }
      return;
    }
    context.note(Kind.UPDATING, COUNT, 0, 0, mark);
    try {
      Count now = count.update(before -> new Count(before.number() + 1, mark));
      context.note(Kind.UPDATED, COUNT, 0, now.number(), mark);
    } catch (RuntimeException e) { // recorded and rethrown
      if (!ClientContext.isUnknown(e)) {
        context.note(Kind.UPDATE_REFUSED, COUNT, 0, 0, mark);
      }
      throw e;
    }
  }

  @Override
  public void settle() throws InterruptedException {
    loop.stop();
  }

  @Override
  public List<Entry> report() {
    return List.of(
        context.entry(Kind.SETTLED, COUNT, count.get().number(), ""),
        context.entry(Kind.SETTLED, COUNT, cachedCount(), "tree cache"));
  }

  /** Returns the count in the tree cache, or -1 if it is not cached yet. */
  private long cachedCount() {
    try {
      return cache
          .get(COUNT)
          .map(znode -> Objects.requireNonNull(znode.data(), "data"))
          .map(data -> Count.CODEC.decode(data).number())
          .orElse(-1L);
    } catch (UnavailableException e) {
      return -1;
    }
  }
}
