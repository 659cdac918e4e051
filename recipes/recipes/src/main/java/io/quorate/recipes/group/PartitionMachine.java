package io.quorate.recipes.group;

import io.quorate.recipes.group.internal.Division;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The part that one member plays in a partitioner. Events come in as calls of the methods {@code
 * on...}, one at a time. All I/O, clocks and randomness are behind its {@link Effects}.
 *
 * <p>Each member computes its share from the same znodes, see {@link Division}. It gives up its
 * newest items if it has too many, and claims free ones if it has too few. The session that creates
 * the znode of an item owns it. So members that see different states lose time, but an item never
 * gets two owners.
 *
 * <pre>
 * State     The member...                     Event                             Next state
 * LOADING   has not read the znodes           they are read                     SETTLING
 * SETTLING  moves nothing                     the members have stayed the same  DIVIDING
 * DIVIDING  keeps to its share                a member comes or goes            SETTLING
 * LEFT      has left for good
 *
 * Item      The member...                     Event                             Next state
 * (free)                                      the item is meant for it          CLAIMING
 * CLAIMING  creates the znode                 it succeeds, and has room         KEPT
 *                                             anything else                     (free)
 * KEPT      owns it                           it has too many, or the item is
 *                                               removed, lost or released       ENDING
 * ENDING    waits for onGivenUp               that returns                      (free)
 *                                             it hangs, and the item is lost    STUCK
 * STUCK     cannot take it again, and looks   onGivenUp returns                 (free)
 *             sick to the others
 * </pre>
 *
 * <p>After a failed claim or listener, the member rests: it claims nothing until a backoff ends.
 */
final class PartitionMachine {
  enum State {
    LOADING,
    SETTLING,
    DIVIDING,
    LEFT
  }

  enum ItemState {
    CLAIMING,
    KEPT,
    ENDING,
    STUCK
  }

  /** The timers. Setting one replaces its earlier time. */
  enum Alarm {
    SETTLED,
    RESTED
  }

  /** Whether the others count this member. */
  enum Seat {
    TAKEN,
    /** It has joined, or is about to, and its view does not show that yet. */
    PENDING,
    /** For example, another member has its id. */
    REFUSED
  }

  /** The actions of the machine. None of them calls it back before it returns. */
  interface Effects {
    Seat seat();

    /** Answers with {@link #onClaimed} or {@link #onNotClaimed}. */
    void claim(String item);

    /** Tells the listeners, and then deletes the znode. {@link #onItemOver} follows. */
    void giveUp(String item);

    /** Returns the next pause of a series of failures. */
    Duration nextBackoff();

    void resetBackoff();

    void set(Alarm alarm, Duration delay);

    /** Each item has an owner, and this member should have so many. */
    void divided(int share);
  }

  /** Claims under way at once. */
  private static final int CLAIMS_MAX = 64;

  private final Effects effects;
  private final String id;
  private final Duration rebalanceAfter;

  private State state = State.LOADING;
  private Division division = new Division(new TreeSet<>());
  private Map<String, Integer> shares = Map.of();
  private int share;
  private boolean isResting;

  private final Map<String, ItemState> items = new HashMap<>();

  /** The items in KEPT, in the order in which it has taken them. */
  private final Set<String> kept = new LinkedHashSet<>();

  private int claiming;
  private int stuck;

  /** The rest of the free items that were meant for this member, when it last looked. */
  private final Deque<String> wanted = new ArrayDeque<>();

  /** The items that it has claimed since the last change. */
  private Set<String> tried = new HashSet<>();

  PartitionMachine(Effects effects, String id, Duration rebalanceAfter) {
    this.effects = effects;
    this.id = id;
    this.rebalanceAfter = rebalanceAfter;
  }

  int keptCount() {
    return kept.size();
  }

  boolean hasStuckItem() {
    return stuck > 0;
  }

  /**
   * @param now a new object if the list of the items has changed
   */
  void onZnodes(Division now) {
    if (state == State.LEFT) {
      return;
    }
    tried = new HashSet<>(); // Clearing would take as long as the largest round.
    boolean hasNewItems = !now.equals(division);
    Map<String, Integer> before = shares;
    division = now;
    shares = now.shares();
    if (hasNewItems) {
      kept.stream().filter(it -> !now.items().contains(it)).toList().forEach(this::giveUp);
    }
    if (hasNewItems || !shares.equals(before)) {
      wanted.clear();
    }
    if (state == State.LOADING
        || !List.copyOf(shares.keySet()).equals(List.copyOf(before.keySet()))) {
      state = rebalanceAfter.isZero() ? State.DIVIDING : State.SETTLING;
      if (state == State.SETTLING) {
        effects.set(Alarm.SETTLED, rebalanceAfter);
      }
    }
    step();
  }

  void onAlarm(Alarm alarm) {
    switch (alarm) {
      case SETTLED -> state = state == State.SETTLING ? State.DIVIDING : state;
      case RESTED -> {
        isResting = false;
        tried.clear();
      }
    }
    step();
  }

  /** Returns whether a successful claim still has a use. */
  boolean wants(String item) {
    return state != State.LEFT && kept.size() < share && division.items().contains(item);
  }

  /** The member owns the item now. */
  void onClaimed(String item) {
    move(item, ItemState.KEPT);
    step();
  }

  /**
   * @param hasFailed false if the znodes will show the reason, such as another owner
   */
  void onNotClaimed(String item, boolean hasFailed) {
    move(item, null);
    if (hasFailed) {
      rest();
    }
    step();
  }

  /** The item is lost, or somebody has released it. */
  void onItemEnding(String item) {
    if (items.get(item) == ItemState.KEPT) {
      move(item, ItemState.ENDING);
    }
  }

  void onListenerFailed(String item) {
    onItemEnding(item);
    rest();
  }

  void onItemStuck(String item) {
    move(item, ItemState.STUCK);
  }

  /** The listeners have dealt with its end, so it can be taken again. */
  void onItemOver(String item, boolean hasListenerFailed) {
    move(item, null);
    if (hasListenerFailed) {
      rest();
    } else {
      effects.resetBackoff();
    }
    step();
  }

  void onLeave() {
    state = State.LEFT;
  }

  /** Decides again. The driver calls it when the {@link Seat} may have changed. */
  void step() {
    if (state == State.DIVIDING) {
      keepToShare(effects.seat());
    }
    if ((state == State.SETTLING || state == State.DIVIDING)
        && division.isDone()
        && effects.seat() == Seat.TAKEN) {
      effects.divided(division.share(id));
    }
  }

  private void keepToShare(Seat seat) {
    if (seat == Seat.PENDING) {
      return;
    }
    share = seat == Seat.TAKEN ? division.share(id) : 0;
    if (kept.size() > share) {
      kept.stream().skip(share).toList().forEach(this::giveUp);
    } else if (!isResting) {
      claimWanted();
      if (room() > 0) {
        // This list takes long, so it lasts for many claims.
        wanted.addAll(division.meantFor(id));
        claimWanted();
      }
    }
  }

  private int room() {
    return Math.min(share - kept.size(), CLAIMS_MAX) - claiming;
  }

  private void claimWanted() {
    while (room() > 0 && !wanted.isEmpty()) {
      String item = wanted.remove();
      if (division.isFree(item) && !items.containsKey(item) && tried.add(item)) {
        move(item, ItemState.CLAIMING);
        effects.claim(item);
      }
    }
  }

  private void giveUp(String item) {
    move(item, ItemState.ENDING);
    effects.giveUp(item);
  }

  /**
   * @param next null if this member has nothing more to do with the item
   */
  private void move(String item, @Nullable ItemState next) {
    ItemState last = next == null ? items.remove(item) : items.put(item, next);
    claiming += (next == ItemState.CLAIMING ? 1 : 0) - (last == ItemState.CLAIMING ? 1 : 0);
    stuck += (next == ItemState.STUCK ? 1 : 0) - (last == ItemState.STUCK ? 1 : 0);
    if (next == ItemState.KEPT) {
      kept.add(item);
    } else {
      kept.remove(item);
    }
  }

  private void rest() {
    if (!isResting && state != State.LEFT) {
      isResting = true;
      effects.set(Alarm.RESTED, effects.nextBackoff());
    }
  }
}
