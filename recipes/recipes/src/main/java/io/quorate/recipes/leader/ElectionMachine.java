package io.quorate.recipes.leader;

import io.quorate.recipes.internal.process.FitnessWatch;
import io.quorate.recipes.lock.internal.RequestNames;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The part that one participant plays in an election. Events come in as calls of the methods {@code
 * on...}, one at a time. All I/O, clocks and randomness are behind its {@link Effects}. {@code
 * ElectionDriver} performs them, and runs the listeners and the task.
 *
 * <p>The election is the queue of a lock, whose holder leads. Each request carries the <i>rank</i>
 * of its participant, and the head of the queue lets higher ranks go first. Only healthy
 * participants queue, so an unhealthy leader can take each waiter as a successor.
 *
 * <pre>
 * State         The participant...             Event                            Next state
 * STARTING      awaits a session and its       both have come                   FREE
 *                 first health check
 * FREE          has no request, because it     it is healthy, and there is room QUEUED
 *                 stands by in a large         it is unhealthy                  LOOKING
 *                 election
 * QUEUED        waits with its rank            it is granted                    LEADING
 *                                              its rank, its health or the      FREE
 *                                                room changes
 *                                              the servers refuse the request   PAUSING
 * LOOKING       is unhealthy, and reads        nobody does                      TRYING
 *                 whether somebody leads       somebody does                    PAUSING
 * TRYING        asks without waiting           it is granted                    LEADING
 *                                              another one was faster           PAUSING
 * LEADING       has a term                     its health check fails           AILING
 *                                              the term ends                    FREE
 *                                              its listener or task has failed  PAUSING
 * AILING        leads, and looks for a         it recovers                      LEADING
 *                 waiter each second           the same waiter stays, which
 *                                                ends the term                  FREE
 * PAUSING       waits for a backoff            its end                          FREE
 * LEAVING       withdraws its request          the answer                       LEFT
 * LEFT          has left for good
 * </pre>
 *
 * <p>{@link #onLeave} leads from QUEUED and TRYING to LEAVING, and from the other states to LEFT. A
 * failed read leads from LOOKING to PAUSING. A term ends in AILING as it does in LEADING.
 */
final class ElectionMachine {
  enum State {
    STARTING,
    FREE,
    QUEUED,
    LOOKING,
    TRYING,
    LEADING,
    AILING,
    PAUSING,
    LEAVING,
    LEFT
  }

  /** The timers. Setting one replaces its earlier time. */
  enum Alarm {
    /** The participant has reached its minimum age. */
    AGE,
    PAUSE,
    NEXT_LOOK,
    /** The last hand-over for an illness was long ago. */
    FORGET_HAND_OVERS
  }

  /** The reasons for which a request was not granted. */
  enum Denial {
    WITHDRAWN,
    /** Another participant leads, or no server answers. */
    TEMPORARY,
    /** For example a missing permission. */
    PROBLEM
  }

  private enum Health {
    UNKNOWN,
    PASSING,
    FAILING
  }

  private enum Age {
    YOUNG,
    MATURE,
    /** A term or an illness has ended lately. A deposed leader must not return at once. */
    COMES_LAST
  }

  /** The actions of the machine. None of them calls it back before it returns. */
  interface Effects {
    /** Answers with {@link #onGranted} or {@link #onDenied}. */
    void request(String label, boolean mayWait);

    /** Withdraws the request, whose answer still comes. */
    void withdraw();

    /** Tells the {@link StandbyPlace} the rank with which this participant waits, or null. */
    void waitAs(@Nullable String label);

    boolean mustStandBy();

    /** Answers with {@link #onHolderRead} or {@link #onDenied}. */
    void readHolder();

    /** Answers with {@link #onNextWaiterRead}. An earlier read then gets no answer. */
    void readNextWaiter();

    /** Ends the term for an illness. Returns false if it is ending already. */
    boolean handOver();

    /** Shows the failing health check to operators, or ends that. */
    void showIllness(boolean isIll);

    /** Returns the next pause of a series of failures. */
    Duration nextBackoff();

    void resetBackoff();

    void set(Alarm alarm, Duration delay);

    /** The machine has reached LEFT. The term, if there is one, must end. */
    void left();
  }

  /** An unhealthy leader must see the same waiter in so many looks, a second apart. */
  private static final int LOOKS = 4;

  /**
   * Each hand-over within an hour of the last one takes four times as many looks, up to this
   * number.
   */
  private static final int LOOKS_MAX = 600;

  private static final Duration HAND_OVERS_FORGOTTEN = Duration.ofHours(1);

  private final Effects effects;
  private final int rank;
  private final Duration minAge;

  private State state = State.STARTING;
  private Health health = Health.UNKNOWN;
  private Age age;

  /** Its first session, which tells how new this process is; 0 until then. */
  private long firstSession;

  /** The label of the request in QUEUED. */
  private String queuedAs = "";

  /** The next waiter in AILING, and in how many looks it was there. */
  private String waiter = "";

  private int looks;
  private int looksNeeded = LOOKS;

  ElectionMachine(Effects effects, int rank, Duration minAge) {
    this.effects = effects;
    this.rank = rank;
    this.minAge = minAge;
    this.age = minAge.isZero() ? Age.MATURE : Age.YOUNG;
  }

  boolean hasLeft() {
    return state == State.LEAVING || state == State.LEFT;
  }

  void onStart() {
    effects.set(Alarm.AGE, minAge);
  }

  void onFirstSession(long sessionId) {
    firstSession = sessionId;
    step();
  }

  void onHealth(boolean passes) {
    if (hasLeft()) {
      return;
    }
    if (passes == (health == Health.FAILING)) {
      effects.showIllness(!passes);
      if (passes) {
        comeLast();
      }
    }
    health = passes ? Health.PASSING : Health.FAILING;
    step();
  }

  /** The participant has to stand by, or there is room for it in the queue. */
  void onRoomChanged() {
    step();
  }

  void onAlarm(Alarm alarm) {
    switch (alarm) {
      case AGE -> age = Age.MATURE;
      case PAUSE -> state = state == State.PAUSING ? State.FREE : state;
      case FORGET_HAND_OVERS -> looksNeeded = LOOKS;
      case NEXT_LOOK -> {
        if (state == State.AILING) {
          effects.readNextWaiter();
        }
      }
    }
    step();
  }

  void onHolderRead(boolean hasHolder) {
    if (state == State.LOOKING && hasHolder) {
      pause(FitnessWatch.INTERVAL);
    } else if (state == State.LOOKING) {
      state = State.TRYING;
      effects.request(RequestNames.PARTICIPANT, false);
    }
  }

  /** Unless this participant {@link #hasLeft}, its term has begun. */
  void onGranted() {
    if (state == State.LEAVING) {
      end();
    } else {
      state = State.LEADING;
      step();
    }
  }

  void onDenied(Denial denial) {
    if (state == State.LEAVING) {
      end();
    } else if (state != State.LEFT) {
      switch (denial) {
        case WITHDRAWN -> becomeFree();
        case TEMPORARY -> pause(FitnessWatch.INTERVAL);
        case PROBLEM -> pause(effects.nextBackoff());
      }
    }
  }

  /**
   * Steps down if the next waiter stays. After the failure of a shared database, that one leaves
   * the queue before the last look.
   *
   * @param next the name of its request; empty if nobody waits
   */
  void onNextWaiterRead(String next) {
    if (state != State.AILING) {
      return;
    }
    looks = next.isEmpty() ? 0 : next.equals(waiter) ? looks + 1 : 1;
    waiter = next;
    if (looks >= looksNeeded && effects.handOver()) {
      // The work of a leader can be the cause of its illness, and must be able to finish somewhere.
      looksNeeded = Math.min(4 * looksNeeded, LOOKS_MAX);
      effects.set(Alarm.FORGET_HAND_OVERS, HAND_OVERS_FORGOTTEN);
    }
    effects.set(Alarm.NEXT_LOOK, FitnessWatch.INTERVAL);
  }

  /**
   * @param hasFailed whether a listener or the task has thrown an exception
   */
  void onTermOver(boolean hasFailed) {
    if (hasLeft()) {
      return;
    }
    comeLast();
    if (hasFailed) {
      pause(effects.nextBackoff());
    } else {
      effects.resetBackoff();
      becomeFree();
    }
  }

  void onLeave() {
    effects.waitAs(null);
    if (state == State.QUEUED || state == State.TRYING) {
      state = State.LEAVING;
      effects.withdraw();
    } else if (!hasLeft()) {
      end();
    }
  }

  private void step() {
    if (state == State.STARTING && health != Health.UNKNOWN && firstSession != 0) {
      state = State.FREE;
    }
    boolean isHealthy = health == Health.PASSING;
    boolean waits = state == State.FREE || state == State.QUEUED || state == State.TRYING;
    String label = label();
    effects.waitAs(waits && isHealthy ? label : null);
    switch (state) {
      case FREE -> {
        if (!isHealthy) {
          state = State.LOOKING;
          effects.readHolder();
        } else if (!effects.mustStandBy()) {
          state = State.QUEUED;
          queuedAs = label;
          effects.request(label, true);
        }
      }
      case QUEUED -> {
        if (!isHealthy || !label.equals(queuedAs) || effects.mustStandBy()) {
          effects.withdraw();
        }
      }
      case LEADING -> {
        if (!isHealthy) {
          state = State.AILING;
          waiter = "";
          effects.readNextWaiter();
        }
      }
      case AILING -> state = isHealthy ? State.LEADING : state;
      case STARTING, LOOKING, TRYING, PAUSING, LEAVING, LEFT -> {}
    }
  }

  private String label() {
    return age == Age.COMES_LAST
        ? RequestNames.ranked(0, false, 0)
        : RequestNames.ranked(rank, age == Age.MATURE, firstSession);
  }

  private void comeLast() {
    age = Age.COMES_LAST;
    effects.set(Alarm.AGE, minAge);
  }

  private void becomeFree() {
    state = State.FREE;
    step();
  }

  private void pause(Duration time) {
    state = State.PAUSING;
    effects.set(Alarm.PAUSE, time);
  }

  private void end() {
    state = State.LEFT;
    effects.left();
  }
}
