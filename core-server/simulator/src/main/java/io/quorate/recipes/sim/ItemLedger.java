package io.quorate.recipes.sim;

import io.quorate.recipes.queue.Item;
import io.quorate.server.sim.SimEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sees each put, delivery and effect of a queue's items, and checks the queue's promises. */
final class ItemLedger {
  static final String PATH = "/queue";

  private static final String ROOT = SimEnvironment.ROOT + PATH;
  private static final long NEVER = Long.MAX_VALUE;

  /** One item, which is known by its value. The moments are numbers of the ledger's events. */
  static final class Entry {
    final String value;
    final @Nullable String key;
    final Duration delay;
    private final ClientContext producer;
    private final long calledAt;
    private long confirmedAt = NEVER;
    private long effectAt = NEVER;
    private int puts;
    private int refusals;
    private long token;

    private Entry(
        String value, @Nullable String key, Duration delay, ClientContext producer, long calledAt) {
      this.value = value;
      this.key = key;
      this.delay = delay;
      this.producer = producer;
      this.calledAt = calledAt;
    }

    /** A repeated put has no place in the order of its producer's calls. */
    private boolean precedes(Entry other) {
      boolean isNextCall = producer == other.producer && puts == 1 && calledAt < other.calledAt;
      return confirmedAt < other.calledAt || (isNextCall && confirmedAt != NEVER);
    }
  }

  private record Holder(ClientContext consumer, Item<String> item) {}

  private final SimEnvironment environment;
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final List<Holder> holders = new ArrayList<>();

  /** The producer of each put that has no result yet. */
  private final List<ClientContext> putting = new ArrayList<>();

  private long events;
  private long effects;

  ItemLedger(SimEnvironment environment) {
    this.environment = environment;
  }

  // ---- producers

  Entry add(ClientContext producer, @Nullable String key, Duration delay) {
    Entry entry = new Entry("item-" + entries.size(), key, delay, producer, ++events);
    entries.put(entry.value, entry);
    return entry;
  }

  void putting(Entry entry) {
    entry.puts++;
    putting.add(entry.producer);
  }

  void confirmed(Entry entry) {
    entry.confirmedAt = Math.min(entry.confirmedAt, ++events);
    putting.remove(entry.producer);
  }

  void failed(Entry entry, boolean isRefusal) {
    entry.refusals += isRefusal ? 1 : 0;
    putting.remove(entry.producer);
  }

  // ---- consumers

  void delivered(ClientContext consumer, Item<String> item) {
    if (!item.isHeld()) {
      return; // its process was paused, so a later delivery may have come first
    }
    Entry entry = entryOf(item);
    check(consumer, item.fencingToken() > entry.token, "Q6 TokensGrow", item + " repeats a token");
    entry.token = item.fencingToken();
    holders.removeIf(it -> it.consumer.process().isDead() || !it.item.isHeld());
    for (Holder other : holders) {
      boolean shares =
          other.item.value().equals(entry.value)
              || (entry.key != null && other.item.key().equals(item.key()));
      check(consumer, !shares, "Q4 OneAtATime", item + " is held beside " + other.item);
    }
    holders.add(new Holder(consumer, item));
    long dueMillis = item.putTime().plus(entry.delay).toEpochMilli();
    heldZnode(item)
        .map(environment::modifiedMillis)
        .ifPresent(at -> check(consumer, at >= dueMillis, "Q7 NotEarly", item + " is early"));
  }

  /** Whether the committed state of the servers has this delivery. */
  boolean isHeldAtTheServers(Item<String> item) {
    return heldZnode(item).isPresent();
  }

  private Optional<String> heldZnode(Item<String> item) {
    return environment.pathsBelow(ROOT + "/held").stream()
        .filter(path -> path.contains(item.spi().ticket().serial()))
        .filter(path -> environment.createdZxid(path) == item.fencingToken())
        .findAny();
  }

  /** The database has committed the work of an item. */
  void effect(ClientContext consumer, Item<String> item) {
    Entry entry = entryOf(item);
    check(consumer, entry.effectAt == NEVER, "Q2 OneEffect", item + " repeats " + entry.value);
    entry.effectAt = ++events;
    effects++;
  }

  long effects() {
    return effects;
  }

  private Entry entryOf(Item<String> item) {
    return Objects.requireNonNull(entries.get(item.value()), "nobody has put this value");
  }

  private static void check(ClientContext context, boolean holds, String rule, String message) {
    if (!holds) {
      context.monitor().report(rule, context.program(), message);
    }
  }

  // ---- the end

  /** Whether no living process waits for a put, and the servers have no item. */
  boolean isDrained() {
    return putting.stream().allMatch(producer -> producer.process().isDead())
        && below("items/ready", "items/behind", "items/dead", "held").isEmpty();
  }

  /** Returns the records of keys and of returns, which must end with their items. */
  List<String> records() {
    return below("keys", "returns");
  }

  private List<String> below(String... folders) {
    return Stream.of(folders)
        .flatMap(folder -> environment.pathsBelow(ROOT + "/" + folder).stream())
        .toList();
  }

  void ended() {
    require(effects > 0, "L1 SomethingIsDone", "no item had an effect");
    for (Entry entry : entries.values()) {
      boolean hasEffect = entry.effectAt != NEVER;
      require(hasEffect || entry.confirmedAt == NEVER, "Q1 NoItemIsLost", entry.value + " is lost");
      require(
          !hasEffect || entry.refusals < entry.puts, "Q8 RefusalIsTrue", entry.value + " was put");
      for (Entry later : entries.values()) {
        if (entry.key != null && entry.key.equals(later.key) && later.effectAt < entry.effectAt) {
          require(
              !entry.precedes(later),
              "Q3 KeysKeepTheirOrder",
              later.value + " has overtaken " + entry.value);
        }
      }
    }
  }

  private void require(boolean holds, String rule, String message) {
    if (!holds) {
      throw environment.violation(rule, 0, message);
    }
  }

  @Override
  public String toString() {
    return "%d of %d items done, left: %s"
        .formatted(effects, entries.size(), below("items", "held", "keys", "consumers", "idle"));
  }
}
