package io.quorate.recipes.barrier;

import io.quorate.client.Op;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.lock.internal.Decision;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.QueueListing;
import io.quorate.recipes.lock.internal.QueuePolicy;
import io.quorate.recipes.lock.internal.SequentialNames;
import io.quorate.recipes.lock.internal.SequentialNames.Numbered;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a round of a double barrier begins: when enough members wait. It takes the first
 * ones.
 *
 * <p>The znode of the barrier stores the size and the number of the last member that a round has
 * taken. One transaction updates it and marks the znode of each new member. So a round begins with
 * exactly these members, all alive at that zxid, or not at all. Members of earlier rounds have
 * lower numbers and do not count.
 *
 * <p>A client can give up a session that the servers still keep, and then enters again beside its
 * old znode. So each name has the id of its call, and only the newest znode of a call counts.
 *
 * <p>Any member that sees enough others begins the round. The last one to enter always sees them.
 */
final class RoundPolicy implements QueuePolicy {
  private static final String PREFIX = "member-";

  /** Sixteen hexadecimal digits and a dash. */
  private static final int ID_CHARS = 17;

  private final String path;
  private final int size;
  private final Function<List<Op>, CompletableFuture<?>> transaction;
  private final Function<String, CompletableFuture<Optional<ZnodeStat>>> stat;

  /** The own znode, if too few members were there at the last decision. */
  private @Nullable Ephemeral waiter;

  /** How many members waited at the last read, for messages. */
  private volatile int present;

  /**
   * @param transaction applies operations, or fails when the session ends
   * @param stat reads the stat of a znode in the same way
   */
  RoundPolicy(
      String path,
      int size,
      Function<List<Op>, CompletableFuture<?>> transaction,
      Function<String, CompletableFuture<Optional<ZnodeStat>>> stat) {
    this.path = path;
    this.size = size;
    this.transaction = transaction;
    this.stat = stat;
  }

  /** Returns the name of a call's znodes without their number. */
  static String prefixOf(long call) {
    return PREFIX + HexFormat.of().toHexDigits(call) + "-";
  }

  /** Returns the newest znode of each call, in the order of their creation. */
  static List<Numbered> members(List<String> names) {
    Map<String, Numbered> byCall = new LinkedHashMap<>();
    for (Numbered each : SequentialNames.inOrder(PREFIX, ID_CHARS, names)) {
      String call = each.name().substring(0, PREFIX.length() + ID_CHARS);
      byCall.remove(call);
      byCall.put(call, each);
    }
    return List.copyOf(byCall.values());
  }

  int present() {
    return present;
  }

  /**
   * The numbers of the first and the last member of a round, as each member's znode stores them.
   */
  record Range(int first, int last) {
    static @Nullable Range parse(byte @Nullable [] data) {
      List<Integer> numbers = Numbers.parse(data);
      return numbers.size() == 2 ? new Range(numbers.get(0), numbers.get(1)) : null;
    }

    byte[] bytes() {
      return Numbers.bytes(first, last);
    }

    boolean contains(int number) {
      return !SequentialNames.isBefore(number, first) && !SequentialNames.isBefore(last, number);
    }
  }

  @Override
  public CompletableFuture<Decision> decide(QueueListing listing, Ephemeral own) {
    waiter = null;
    Znode barrier = listing.directory();
    List<Integer> stored = barrier == null ? List.of() : Numbers.parse(barrier.data());
    if (barrier == null || stored.isEmpty() || stored.get(0) != size) {
      return now(
          new Decision.Refused(
              Numbers.mismatch("the size of double barrier " + path, size, stored)));
    }
    List<Numbered> all = members(listing.names());
    Numbered self = memberOf(own);
    Predicate<Numbered> taken =
        member -> stored.size() > 1 && !SequentialNames.isBefore(stored.get(1), member.number());
    if (taken.test(self)) {
      return now(Decision.grant());
    }
    if (!all.contains(self)) {
      return now(new Decision.Passed()); // The creation of the old session has arrived late.
    }
    List<Numbered> waiting = all.stream().filter(taken.negate()).toList();
    present = waiting.size();
    if (waiting.size() < size) {
      waiter = own;
      return now(Decision.waitFor(own.name()));
    }
    List<Numbered> members = waiting.subList(0, size);
    List<Op> ops = beginning(members, barrier.stat().version());
    return members.contains(self)
        ? now(Decision.grant(ops))
        : transaction.apply(ops).thenApply(begun -> Decision.waitFor(own.name()));
  }

  /** A later member begins the round, so a waiter only looks for the mark on its znode. */
  @Override
  public CompletableFuture<Boolean> confirmWait() {
    Ephemeral own = waiter;
    return own == null
        ? CompletableFuture.completedFuture(false)
        : stat.apply(own.path())
            .thenApply(
                found ->
                    found.filter(it -> it.czxid() == own.czxid() && it.version() == 0).isPresent());
  }

  @Override
  public @Nullable Decision decideAfter(ZnodeEvent change, Ephemeral own) {
    Znode znode = change.znode();
    Range round =
        znode == null || znode.stat().czxid() != own.czxid() ? null : Range.parse(znode.data());
    return round != null && round.contains(memberOf(own).number()) ? Decision.grant() : null;
  }

  private static Numbered memberOf(Ephemeral own) {
    return members(List.of(own.name())).get(0);
  }

  private static CompletableFuture<Decision> now(Decision decision) {
    return CompletableFuture.completedFuture(decision);
  }

  private List<Op> beginning(List<Numbered> members, int version) {
    int last = members.get(size - 1).number();
    byte[] range = new Range(members.get(0).number(), last).bytes();
    List<Op> ops = new ArrayList<>();
    ops.add(Op.set(path, Numbers.bytes(size, last), version));
    for (Numbered member : members) {
      ops.add(Op.set(ZnodePath.child(path, member.name()), range, 0));
    }
    return ops;
  }
}
