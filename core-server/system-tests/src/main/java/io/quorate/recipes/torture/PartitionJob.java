package io.quorate.recipes.torture;

import io.quorate.recipes.group.OwnedItem;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Takes part in partitioning a set, and writes for the items that it owns. It leaves and rejoins
 * now and then.
 */
final class PartitionJob implements Job {
  static final String PATH = "/shards";

  /** The items, sorted. */
  static final String ITEMS =
      IntStream.range(10, 22).mapToObj(item -> "s" + item).collect(Collectors.joining(" "));

  private final ClientContext context;
  private final SplittableRandom dice;
  private final Map<Long, Held> held = new ConcurrentHashMap<>();

  /** When this process last owned each item. The next request for the item cannot be earlier. */
  private final Map<String, Long> wishedNanos = new ConcurrentHashMap<>();

  private final long begunNanos = System.nanoTime();
  private final Loop loop;
  private volatile SetPartitioner member;

  PartitionJob(ClientContext context) {
    this.context = context;
    this.dice = context.dice("partition");
    this.member = join();
    this.loop = new Loop(context, "partition", this::step);
  }

  private SetPartitioner join() {
    context.note(Kind.JOINING, PATH, 0, 0, "");
    SetPartitioner member = context.recipes().partitioner(PATH, context.id());
    var unused = member.setItemsAsync(List.of(ITEMS.split(" "))); // each member tries it
    return member
        .rebalanceAfter(Duration.ofMillis(100))
        .onTaken(this::taken)
        .onGivenUp(this::givenUp)
        .start();
  }

  private void taken(OwnedItem item) {
    long wished = wishedNanos.getOrDefault(item.name(), begunNanos);
    String subject = PATH + "/" + item.name();
    held.put(item.fencingToken(), new Held(context, subject, GrantWeight.ALL, item, wished));
  }

  private void givenUp(OwnedItem item) {
    Held was = held.remove(item.fencingToken());
    if (was != null) {
      was.releasing();
    }
    wishedNanos.put(item.name(), System.nanoTime());
  }

  private void step() throws InterruptedException {
    context.spend(100 + dice.nextInt(900));
    for (Held each : held.values()) {
      each.promised();
      each.store();
    }
    if (dice.nextInt(20) == 0) {
      context.note(Kind.LEAVING, PATH, 0, 0, "");
      member.close();
      member = join();
    }
  }

  @Override
  public void settle() throws InterruptedException {
    loop.stop();
  }

  @Override
  public List<Entry> report() {
    String owned = member.owned().stream().map(OwnedItem::name).collect(Collectors.joining(" "));
    return List.of(context.entry(Kind.OWNING, PATH, 0, owned));
  }

  /**
   * Whether each item has exactly one owner, and the members' item counts differ by at most one.
   */
  static boolean isDivided(List<Entry> reports) {
    List<List<String>> shares =
        reports.stream()
            .filter(report -> report.kind() == Kind.OWNING)
            .map(report -> Stream.of(report.text().split(" ")).filter(it -> !it.isEmpty()).toList())
            .toList();
    IntSummaryStatistics counts = shares.stream().mapToInt(List::size).summaryStatistics();
    return counts.getMax() <= counts.getMin() + 1
        && shares.stream()
            .flatMap(List::stream)
            .sorted()
            .collect(Collectors.joining(" "))
            .equals(ITEMS);
  }
}
