package io.quorate.recipes.queue.internal;

import io.quorate.client.Move;
import io.quorate.recipes.internal.attempts.AttemptPolicy;
import io.quorate.recipes.queue.internal.ItemEnd.Ending;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one consumer takes, starts and settles items. It has no thread, clock or I/O. Events
 * change its state, and {@link #step} then produces the effects.
 *
 * <p>At most one write is under way. It carries the waiting settlements and the next take, so a
 * busy consumer needs one write for many items.
 *
 * <pre>
 * State     Means                              Ends with
 * TAKING    the queue may have due items       the answer to a take
 * WAITING   the last take left no due item     a wake-up, a poll or an answer
 * DRAINING  a suspect waits for a quiet place  the answer to the take of a suspect
 * ALONE     a suspect runs                     its end, or a minute
 * RESTING   the servers are crowded or refuse  its time
 * CLOSING   no more items are taken            the last confirmed settlement
 * CLOSED
 * </pre>
 */
final class ConsumerMachine {
  /** How long running items can delay a suspect. */
  static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** How long a suspect keeps the other handlers idle, unless this is its last attempt. */
  static final long ALONE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** An item that was taken ahead goes back after this time, so that others can have it. */
  static final long AHEAD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

  /** So many consumers keep the servers busy. More writes would only delay other clients. */
  static final int BUSY_CONSUMERS_MAX = 8;

  /** A consumer that rests needs a take and at least one write for the settlements. */
  private static final int WRITES_PER_TURN = 2;

  /** A slower write, such as one during an election, does not lengthen the rest. */
  private static final long LATENCY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long ENDLESS_NANOS = Long.MAX_VALUE / 4;
  private static final int TAKE_MAX = 256;

  enum State {
    TAKING,
    WAITING,
    DRAINING,
    ALONE,
    RESTING,
    CLOSING,
    CLOSED
  }

  record Take(List<Move.Range> lanes, int count) {}

  /**
   * The answer to a take.
   *
   * @param heads the first remaining item of each lane
   * @param consumers the number of all consumers of the queue
   */
  record Taken(
      List<HeldItem> items,
      List<String> heads,
      long zxid,
      long timeMillis,
      int consumers,
      boolean isPaused) {}

  /** No effect calls the machine before it returns. */
  interface Effects {
    /** Sends one transaction. {@link #onWritten} or {@link #onRefused} follows. */
    void write(List<ItemEnd> settlements, @Nullable Take take);

    /** Hands items to the application. Each one uses up one unit of the demand. */
    void start(List<HeldItem> items);

    /**
     * Joins the line of idle consumers, or stays in it. {@link #onWork} follows when the ready
     * folder has changed after the zxid, or when an item is due.
     *
     * @param isQuiet whether items are so rare that an offer saves a write. {@link #onOffered} can
     *     then follow, until the next take or {@link #leaveLine}
     */
    void awaitWork(long zxid, @Nullable Duration dueIn, boolean isOnlyConsumer, boolean isQuiet);

    void leaveLine();

    /**
     * Returns false while another consumer of the process has a suspect. {@link #onTurn} follows.
     */
    boolean claimTurn();

    void releaseTurn();

    /** Reports that a take that was sent at this time has left no item for this consumer. */
    void foundNothing(long sentNanos);

    /** Asks for a step at this time or earlier. */
    void stepAt(long nanos);

    void closed();
  }

  private final Effects effects;
  private final AttemptPolicy attempts;
  private final HandlerPace pace;
  private final Lanes lanes = new Lanes();
  private final ArrayDeque<HeldItem> unstarted = new ArrayDeque<>();
  private final Set<String> running = new HashSet<>();
  private final ArrayDeque<ItemEnd> unsent = new ArrayDeque<>();

  private State state = State.TAKING;

  /** The end of DRAINING, ALONE or RESTING. */
  private long untilNanos;

  /** The taken items whose settlement is not confirmed. */
  private int held;

  private Place line = Place.OUTSIDE;
  private TurnState turn = TurnState.NONE;
  private @Nullable Write write;
  private Taken last = new Taken(List.of(), List.of(), 0, 0, 1, false);
  private long lastNanos;
  private boolean mustLook;
  private boolean sendsSingly;

  /** The turn to run a suspect. */
  private enum TurnState {
    NONE,
    AWAITED,
    HELD
  }

  private enum Place {
    OUTSIDE,
    /** In the line, but with a take under way or just answered. */
    INSIDE,
    AWAITING
  }

  private record Write(int settlements, long sentNanos) {}

  ConsumerMachine(Effects effects, AttemptPolicy attempts, HandlerPace pace) {
    this.effects = effects;
    this.attempts = attempts;
    this.pace = pace;
  }

  State state() {
    return state;
  }

  /** Returns whether the consumer takes nothing now, even if the queue has due items. */
  boolean holdsBack() {
    return state == State.ALONE || (state == State.DRAINING && !running.isEmpty());
  }

  // ---- events

  /** The ready folder may have an item. */
  void onWork() {
    line = line == Place.AWAITING ? Place.INSIDE : line;
    if (state == State.WAITING) {
      state = State.TAKING;
    }
  }

  /** A put has followed the offer of this consumer. */
  void onOffered(HeldItem item) {
    held++;
    if (state == State.WAITING || state == State.TAKING) {
      unstarted.add(item);
    } else {
      unsent.add(new ItemEnd(item, Ending.UNTOUCHED, ""));
    }
    line = line == Place.AWAITING ? Place.INSIDE : line;
  }

  /** A caller wants to know the present state of the queue, so earlier takes do not count. */
  void onPoll() {
    mustLook = true;
    onWork();
  }

  /** No other consumer of the process has a suspect any more. */
  void onTurn() {
    turn = turn == TurnState.AWAITED ? TurnState.NONE : turn;
    onPoll();
  }

  void onSettlement(ItemEnd settlement) {
    running.remove(settlement.item.name());
    unsent.add(settlement);
  }

  /** A failed item has got this name. Call it before {@link #onWritten}. */
  void onRetry(String name) {
    lanes.onRetry(name);
  }

  void onWritten(@Nullable Taken taken, long now) {
    Write answered = Objects.requireNonNull(write);
    write = null;
    held -= answered.settlements();
    sendsSingly &= !unsent.isEmpty();
    if (taken == null) {
      return;
    }
    last = taken;
    lastNanos = now;
    held += taken.items().size();
    unstarted.addAll(taken.items());
    lanes.onTake(taken.heads(), taken.timeMillis(), taken.consumers() > 1);
    line = line == Place.AWAITING ? Place.INSIDE : line;
    if (state != State.CLOSING) {
      chooseState(answered, now);
    }
  }

  private void chooseState(Write answered, long now) {
    Ticket first = last.items().isEmpty() ? null : last.items().get(0).ticket();
    long latency = now - answered.sentNanos();
    if (first != null && first.kind() == Ticket.Kind.SUSPECT) {
      enter(State.ALONE, now + (attempts.isLast(first.attempt()) ? ENDLESS_NANOS : ALONE_NANOS));
    } else if (lanes.hasSuspect() && turn != TurnState.AWAITED) {
      enter(State.DRAINING, now + DRAIN_NANOS);
    } else if (!lanes.hasDueItem()) {
      state = mustLook ? State.TAKING : State.WAITING;
      effects.foundNothing(answered.sentNanos());
    } else if (last.consumers() > BUSY_CONSUMERS_MAX && pace.isQuickerThan(latency)) {
      enter(State.RESTING, now + restNanos(latency, last.consumers(), last.zxid()));
    } else {
      state = State.TAKING;
    }
  }

  /** The zxid varies the rest by half, so that consumers do not come back together. */
  static long restNanos(long latency, int consumers, long zxid) {
    long turn = WRITES_PER_TURN * Math.min(latency, LATENCY_NANOS_MAX);
    long mean = turn * (consumers - BUSY_CONSUMERS_MAX) / BUSY_CONSUMERS_MAX;
    return mean * (8 + Math.floorMod(zxid, 17)) / 16;
  }

  private void enter(State next, long until) {
    state = next;
    untilNanos = until;
  }

  /**
   * The write has changed nothing. Settlements that are in neither argument come again later.
   *
   * @param again the settlements to send next
   * @param gone the number of items that this consumer no longer has
   * @param pause the time until the next take; zero if one of the settlements was the cause
   */
  void onRefused(List<ItemEnd> again, int gone, Duration pause, long now) {
    write = null;
    held -= gone;
    for (int i = again.size() - 1; i >= 0; i--) {
      unsent.addFirst(again.get(i));
    }
    if (!pause.isZero()) {
      sendsSingly = true;
      if (state != State.CLOSING && state != State.ALONE) {
        enter(State.RESTING, now + pause.toNanos());
      }
    }
  }

  void close() {
    if (state != State.CLOSED) {
      state = State.CLOSING;
    }
  }

  // ---- decisions

  /**
   * Produces the effects of the events so far.
   *
   * @param demand how many more items the application can begin now
   */
  void step(int demand, long now) {
    if (state == State.CLOSED) {
      return;
    }
    int free = demand - startItems(state == State.CLOSING ? 0 : demand);
    giveBackSurplus(now);
    releaseTurn();
    endTimedState(now);
    int room = free + pace.ahead() - unstarted.size();
    if (write == null) {
      sendWrite(free, room, now);
    }
    releaseTurn();
    placeInLine(room, now);
    if (state == State.CLOSING && held == 0 && write == null) {
      state = State.CLOSED;
      effects.closed();
    }
    if (!unstarted.isEmpty()) {
      effects.stepAt(unstarted.element().takenNanos() + AHEAD_NANOS_MAX);
    }
    boolean isTimed = state == State.DRAINING || state == State.ALONE || state == State.RESTING;
    if (isTimed && untilNanos - now > 0) {
      effects.stepAt(untilNanos);
    }
  }

  private int startItems(int demand) {
    List<HeldItem> items = new ArrayList<>();
    while (items.size() < demand && !unstarted.isEmpty()) {
      running.add(unstarted.element().name());
      items.add(unstarted.remove());
    }
    if (!items.isEmpty()) {
      effects.start(items);
    }
    return items.size();
  }

  private void giveBackSurplus(long now) {
    if (unstarted.isEmpty()) {
      return;
    }
    if (now - unstarted.element().takenNanos() >= AHEAD_NANOS_MAX) {
      pace.reset();
    }
    if (pace.ahead() == 0 || state == State.CLOSING) {
      unstarted.forEach(item -> unsent.add(new ItemEnd(item, Ending.UNTOUCHED, "")));
      unstarted.clear();
      onWork();
    }
  }

  /** The turn also covers the write that settles the suspect. */
  private void releaseTurn() {
    if (turn == TurnState.HELD && state != State.ALONE && write == null) {
      turn = TurnState.NONE;
      effects.releaseTurn();
    }
  }

  private void endTimedState(long now) {
    boolean isOver = now - untilNanos >= 0;
    if (state == State.RESTING && isOver) {
      state = State.TAKING;
    } else if (state == State.ALONE && (isOver || !hasRunningSuspect())) {
      enter(lanes.hasSuspect() ? State.DRAINING : State.TAKING, isOver ? now : now + DRAIN_NANOS);
    }
  }

  /** The last take has only the suspect, because a consumer takes nothing while it is alone. */
  private boolean hasRunningSuspect() {
    HeldItem suspect = last.items().get(0);
    return running.contains(suspect.name()) || !unstarted.isEmpty();
  }

  private void sendWrite(int free, int room, long now) {
    int size = 0;
    int count = 0;
    boolean changesReady = false;
    for (ItemEnd settlement : unsent) {
      size += settlement.size();
      if (count > 0 && (sendsSingly || size > ChangeBatch.OPS_MAX)) {
        break;
      }
      count++;
      changesReady |= settlement.ending != Ending.DONE || settlement.item.ticket().key() != null;
    }
    boolean leavesSome = count < unsent.size();
    // A settlement can make an item ready. In a busy queue, new items have probably come too.
    boolean invitesTake = changesReady || (count > 0 && !last.items().isEmpty());
    Take take = nextTake(free, room, invitesTake, leavesSome, now);
    // While items are ahead, the next take is near, and the settlements go with it.
    if (take == null && (count == 0 || !(unstarted.isEmpty() || leavesSome))) {
      return;
    }
    List<ItemEnd> settlements = new ArrayList<>(count);
    while (settlements.size() < count) {
      settlements.add(unsent.remove());
    }
    mustLook &= take == null;
    write = new Write(count, now);
    effects.write(settlements, take);
  }

  private @Nullable Take nextTake(
      int free, int room, boolean isInvited, boolean leavesSome, long now) {
    if (state == State.DRAINING) {
      boolean isQuiet = running.isEmpty() || now - untilNanos >= 0;
      if (free <= 0 || !isQuiet || leavesSome) {
        return null;
      }
      turn = effects.claimTurn() ? TurnState.HELD : TurnState.AWAITED;
      if (turn == TurnState.HELD) {
        return new Take(lanes.forSuspect(), 1);
      }
      state = State.TAKING;
    }
    boolean mayFind = state == State.TAKING || (state == State.WAITING && isInvited);
    if (!mayFind || room <= 0 || unstarted.size() > pace.ahead() / 2 || unsent.size() > TAKE_MAX) {
      return null;
    }
    int count = Math.min(Math.min(room, Math.max(free, ChangeBatch.OPS_MAX)), TAKE_MAX);
    return new Take(lanes.forUsualItems(serversMillis(now)), count);
  }

  private long serversMillis(long now) {
    return last.timeMillis() + TimeUnit.NANOSECONDS.toMillis(now - lastNanos);
  }

  private void placeInLine(int room, long now) {
    boolean isIdle = state == State.WAITING || (state == State.TAKING && !lanes.hasDueItem());
    if (room <= 0 || !isIdle) {
      if (line != Place.OUTSIDE) {
        line = Place.OUTSIDE;
        effects.leaveLine();
      }
    } else if (state == State.WAITING && line != Place.AWAITING && write == null) {
      line = Place.AWAITING;
      long due = lanes.nextDueMillis();
      Duration dueIn = due == Lanes.NEVER ? null : Duration.ofMillis(due - serversMillis(now));
      boolean isQuiet = last.items().isEmpty() && !last.isPaused();
      effects.awaitWork(last.zxid(), dueIn, last.consumers() == 1, isQuiet);
    }
  }
}
