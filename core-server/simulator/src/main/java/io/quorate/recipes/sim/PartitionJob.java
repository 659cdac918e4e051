package io.quorate.recipes.sim;

import io.quorate.recipes.group.ItemOwners;
import io.quorate.recipes.group.OwnedItem;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in partitioning a set, leaves and rejoins. At the end, the members must divide the set
 * completely and evenly before any of them leaves.
 */
final class PartitionJob implements Job {
  static final String PATH = "/shards";
  private static final List<String> ITEMS =
      IntStream.range(0, 7).mapToObj(item -> "s" + item).toList();

  /** The global view of all members, which only the run has. */
  static final class Table {
    private final Map<Integer, PartitionJob> jobs = new TreeMap<>();
    private boolean divided;

    /**
     * Whether each item has exactly one safe owner, and the members' item counts differ by at most
     * one. Records the division the first time that this holds.
     */
    private boolean isDivided() {
      if (!divided) {
        int least = ITEMS.size() / jobs.size();
        int most = least + (ITEMS.size() % jobs.size() == 0 ? 0 : 1);
        List<String> owned =
            jobs.values().stream().flatMap(job -> job.promised().stream()).sorted().toList();
        divided =
            owned.equals(ITEMS)
                && jobs.values().stream()
                    .map(job -> job.promised().size())
                    .allMatch(count -> least <= count && count <= most);
        if (divided) {
          PartitionJob any = jobs.values().iterator().next();
          any.context.note(Kind.TO_DIVIDE, PATH, 0, 0, String.join(" ", ITEMS));
          jobs.values()
              .forEach(
                  job ->
                      job.context.note(Kind.OWNING, PATH, 0, 0, String.join(" ", job.promised())));
        }
      }
      return divided;
    }
  }

  private final ClientContext context;
  private final RandomStream random;
  private final Table table;
  private final Map<String, RecordedGrant> held = new TreeMap<>();

  /** When this process last owned each item. The next request for the item cannot be earlier. */
  private final Map<String, Long> wishedNanos = new HashMap<>();

  private final long begunNanos;
  private @Nullable SetPartitioner member;
  private boolean settled;

  PartitionJob(ClientContext context, Table table) {
    this.context = context;
    this.random = context.random("partition");
    this.table = table;
    this.begunNanos = context.monitor().nowNanos();
    table.jobs.put(context.program(), this);
  }

  @Override
  public void begin() {
    join();
    step();
  }

  /**
   * Joins with the same id as the earlier incarnations, whose sessions may not have expired yet.
   */
  private void join() {
    context.note(Kind.JOINING, PATH, 0, 0, "");
    member =
        context
            .recipes()
            .partitioner(PATH, "p" + context.program())
            .handOver(Duration.ofSeconds(2))
            .rebalanceAfter(random.oneIn(2) ? Duration.ZERO : random.millis(1, 400))
            .onTaken(this::taken)
            .onGivenUp(this::givenUp)
            .start();
  }

  /** Items come and go until the run settles. */
  private void changeItems(SetPartitioner present) {
    List<String> items =
        context.isSettling() ? ITEMS : ITEMS.stream().filter(it -> !random.oneIn(6)).toList();
    context.afterwards(present.setItemsAsync(items), () -> {});
  }

  private void taken(OwnedItem item) {
    String subject = PATH + "/" + item.name();
    long wished = wishedNanos.getOrDefault(item.name(), begunNanos);
    RecordedGrant mine = new RecordedGrant(context, subject, GrantWeight.ALL, item, wished);
    held.put(item.name(), mine);
    mine.store();
  }

  private void givenUp(OwnedItem item) {
    RecordedGrant was = held.get(item.name());
    if (was != null && was.token() == item.fencingToken()) {
      was.releasing();
      held.remove(item.name());
    }
    wishedNanos.put(item.name(), context.monitor().nowNanos());
  }

  /** The items that this process may assume to be safely its own at this instant. */
  private List<String> promised() {
    return held.entrySet().stream()
        .filter(each -> each.getValue().isPromised())
        .map(Map.Entry::getKey)
        .toList();
  }

  private void step() {
    SetPartitioner present = member;
    held.values().forEach(RecordedGrant::store);
    if (present == null) {
      join();
    } else if (context.isSettling()) {
      if (table.isDivided()) {
        context.afterwards(leave(present), () -> settled = true);
        return;
      }
      // Constant writes would end the short epochs of a run near the limits. Each new leader gives
      // the session of a dead member another timeout, so its successor could never join.
      ItemOwners known = present.owners();
      if (known.byItem().size() + known.free().size() < ITEMS.size()) {
        changeItems(present);
      }
    } else if (random.oneIn(15)) {
      changeItems(present);
    } else if (random.oneIn(12)) {
      var unused = leave(present); // overlaps with the next membership
      context.after(random.between(20, 1_000) * RandomStream.MILLI, this::rejoin);
      return;
    } else if (!held.isEmpty() && random.oneIn(4)) {
      held.values().forEach(each -> context.afterwards(each.guard(), () -> {}));
    } else if (random.oneIn(40)) {
      present.owned().forEach(item -> context.afterwards(item.releaseAsync(), () -> {}));
    }
    context.after(random.between(20, 300) * RandomStream.MILLI, this::step);
  }

  private CompletableFuture<Void> leave(SetPartitioner present) {
    context.note(Kind.LEAVING, PATH, 0, 0, "");
    return present.closeAsync();
  }

  /** Joins again, even if the end of the last membership is not confirmed yet. */
  private void rejoin() {
    member = null;
    step();
  }

  @Override
  public void settle() {
    // The next step notices that the run is settling.
  }

  @Override
  public boolean isSettled() {
    return settled;
  }

  @Override
  public String toString() {
    SetPartitioner present = member;
    return PATH
        + " ("
        + promised()
        + (present == null ? ", away" : ", " + present.owners() + " " + present.problem())
        + ")";
  }
}
