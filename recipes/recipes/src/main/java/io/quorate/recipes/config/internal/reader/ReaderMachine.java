package io.quorate.recipes.config.internal.reader;

import io.quorate.recipes.RequestCounts;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.protocol.RequestTotals;
import io.quorate.recipes.config.internal.protocol.RoundAnswer;
import io.quorate.recipes.config.internal.protocol.RoundAnswer.Baseline;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes all decisions of one reader in one rollout. It has no clock, thread or I/O. A {@link Trial}
 * tells it the facts, and makes the calls that it asks for.
 *
 * <pre>
 * WAITING ---chosen---&gt; TRYING ---fault, or the end of the rollout or the session---&gt; DROPPED
 *    |                     +------the release is stored------&gt; STORED
 *  starts
 *    v
 * CLAIMING --granted--&gt; STARTING --healthy--&gt; STARTED --stored--&gt; STORED
 *    |                     |                     +------the rollout ends------&gt; UNSTORED
 *  denied                  +--------fault--------+----------------------------&gt; FAILED
 *    v
 * WAITING
 * </pre>
 *
 * <p>The end of a rollout also takes WAITING to DROPPED, and a stored release takes both to STORED.
 * No transition leads back to the candidate, and none away from it needs the writer.
 */
final class ReaderMachine {
  /**
   * The present situation.
   *
   * @param isOver whether the order has disappeared
   * @param isNamed whether the audience of the order includes this session
   * @param isComplete whether all data of the candidate exists
   * @param isIntact whether it is complete, and nobody has written one of its values
   * @param generation rises with each change of the stored values
   * @param isStarting whether the application has got no values yet
   * @param isOffered whether the writer has a start to give away to this application
   * @param hasRival whether an older rollout in stages concerns this process
   */
  record Facts(
      Order order,
      boolean isOver,
      long session,
      boolean isNamed,
      boolean isComplete,
      boolean isIntact,
      long generation,
      boolean isStarting,
      boolean isOffered,
      boolean hasRival) {}

  /** One run of the health checks. Its result counts only in the situation in which it began. */
  record Probe(int round, TrialState state, boolean isInEffect) {}

  /**
   * The result of a probe.
   *
   * @param failures a text for each failing component
   * @param requests null if the process counts none
   * @param unused the keys whose new values the application has not read
   */
  record Sample(
      long nanos,
      Map<String, String> failures,
      @Nullable RequestCounts requests,
      Set<Key> unused) {}

  private static final RequestCounts NONE = new RequestCounts(0, 0);

  private TrialState state;
  private Facts facts;

  /** The session that has claimed the candidate, or 0. It is granted while the order lists it. */
  private long ticket;

  /** The session in which the process runs with the candidate; 0 before that. */
  private long takenIn;

  // ---- the check and the use
  private @Nullable Verdict verdict;
  private @Nullable Verdict storedVerdict;
  private long checkedGeneration = -1;
  private int checkedRound;
  private long appliedGeneration = -1;

  // ---- the health
  private @Nullable Probe probed;
  private @Nullable Sample last;
  private Set<String> failedBefore = Set.of();
  private @Nullable Long startedNanos;
  private String failure = "";

  /** The components that have failed ever since the candidate; null until a probe after its end. */
  private @Nullable Set<String> unrecovered;

  // ---- the counts of requests at the first probe, and before the candidate
  private RequestCounts first = NONE;
  private RequestCounts taken = NONE;

  private int answeredRound;

  /**
   * @param ticket the granted claim with which the process has started; otherwise 0
   */
  ReaderMachine(Facts facts, long ticket) {
    this.facts = facts;
    this.ticket = ticket;
    this.state = ticket == 0 ? TrialState.WAITING : TrialState.STARTING;
  }

  // ---- events. Each takes effect with the next call of see

  void see(Facts now) {
    facts = now;
    for (TrialState next = next(); next != state; next = next()) {
      enter(next);
    }
    if (isAddressed() && hasFinishedRound()) {
      answeredRound = now.order().round();
    }
  }

  void checked(long generation, Verdict result) {
    if (needsCheck()) {
      checkedGeneration = generation;
      checkedRound = order().round();
      verdict = result;
    }
  }

  void applied(long generation, Verdict result) {
    appliedGeneration = generation;
    verdict = result.rejects() ? result : verdict;
  }

  /** The application has taken or rejected the stored release. */
  void settled(Verdict result) {
    storedVerdict = result;
  }

  /** The writer has not answered the claim in time. */
  void claimExpired() {
    state = state == TrialState.CLAIMING ? TrialState.WAITING : state;
  }

  void probed(Probe probe, Sample sample) {
    if (probe.state() != state) {
      return;
    }
    Map<String, String> worse = new TreeMap<>(sample.failures());
    worse.keySet().removeAll(failedBefore);
    switch (state) {
      case WAITING -> failedBefore = sample.failures().keySet();
      case TRYING, STARTED -> {
        // A component that recovers counts again.
        failedBefore = new HashSet<>(failedBefore);
        failedBefore.retainAll(sample.failures().keySet());
        failure = Texts.of(worse);
      }
      case STARTING -> {
        startedNanos = Objects.requireNonNullElse(startedNanos, sample.nanos());
        boolean isLate =
            sample.nanos() - startedNanos >= order().starts().graceMillis() * 1_000_000;
        failure = isLate ? Texts.of(worse) : "";
      }
      case DROPPED -> {
        worse.keySet().retainAll(Objects.requireNonNullElse(unrecovered, worse.keySet()));
        unrecovered = takenIn == 0 ? Set.of() : worse.keySet();
      }
      default -> {}
    }
    first = last == null ? Objects.requireNonNullElse(sample.requests(), NONE) : first;
    probed = probe;
    last = sample;
  }

  // ---- transitions

  private TrialState next() {
    boolean isStored = order().step() == Step.STORED;
    return switch (state) {
      case WAITING -> {
        if (isStored) {
          yield TrialState.STORED;
        } else if (hasFault() || isWithdrawn()) {
          yield TrialState.DROPPED;
        } else if (ticket == 0 && mayClaim()) {
          yield TrialState.CLAIMING;
        }
        yield isChosen() ? TrialState.TRYING : state;
      }
      case TRYING -> {
        if (isStored) {
          yield TrialState.STORED;
        }
        yield hasFault() || isWithdrawn() || hasLostSession() ? TrialState.DROPPED : state;
      }
      case CLAIMING -> {
        if (isWithdrawn() || !mayClaim() || ticket != facts.session()) {
          yield TrialState.WAITING;
        }
        yield hasTicket() ? TrialState.STARTING : state;
      }
      // An unready process harms nobody, so it keeps the candidate until its health is known.
      case STARTING -> {
        if (hasFault() || !hasTicket()) {
          yield TrialState.FAILED;
        }
        yield last != null && last.failures().isEmpty() ? TrialState.STARTED : state;
      }
      case STARTED -> {
        if (isStored) {
          yield TrialState.STORED;
        } else if (hasFault() || !hasTicket()) {
          yield TrialState.FAILED;
        }
        yield isWithdrawn() || hasLostSession() ? TrialState.UNSTORED : state;
      }
      case DROPPED -> isStored ? TrialState.STORED : state;
      case FAILED, UNSTORED, STORED -> state;
    };
  }

  private void enter(TrialState next) {
    state = next;
    if (next == TrialState.CLAIMING) {
      ticket = facts.session();
    } else if (next == TrialState.STARTING) {
      last = null;
      failedBefore = Set.of(); // A start has no past, so all its checks must pass.
    } else if (next == TrialState.TRYING || next == TrialState.STARTED) {
      takenIn = facts.session();
      taken = requests();
    }
  }

  private boolean isChosen() {
    boolean isStage = order().step() != Step.CALL && order().step() != Step.FIRST;
    return isStage
        && order().staged()
        && facts.isNamed()
        && !facts.hasRival()
        && last != null
        && verdict != null
        && verdict.canTry()
        && verdict.affects();
  }

  /** A second reader of the starting process finds its ticket granted already. */
  private boolean mayClaim() {
    return facts.isStarting()
        && (facts.isOffered() || order().starts().tickets().contains(facts.session()));
  }

  private boolean hasTicket() {
    return order().starts().tickets().contains(ticket);
  }

  private boolean hasFault() {
    return !failure.isEmpty() || (verdict != null && verdict.rejects());
  }

  private boolean isWithdrawn() {
    return facts.isOver()
        || order().step() == Step.WITHDRAW
        || (order().staged() && !facts.isIntact());
  }

  private boolean hasLostSession() {
    return takenIn != facts.session();
  }

  // ---- the calls that are due

  /** A candidate in use needs no new check, because applying it is one. */
  boolean needsCheck() {
    boolean mayCheck =
        switch (order().step()) {
          case CALL, STORED, WITHDRAW -> false;
          case FIRST -> facts.isNamed();
          case ASK, TRY, DECIDE -> !isUnready();
        };
    return mayCheck && !facts.isOver() && facts.isComplete() && isOutdated();
  }

  private boolean isOutdated() {
    return verdict == null
        || (checkedRound != order().round() && canHaveReadMore(verdict))
        || (checkedGeneration != facts.generation() && takenIn == 0 && !verdict.rejects());
  }

  /** A process can read a key for the first time while the stages run. */
  private boolean canHaveReadMore(Verdict given) {
    boolean isQuestion =
        order().staged() && (order().step() == Step.ASK || order().step() == Step.DECIDE);
    boolean hasUnread = !given.keys(Use.UNREAD).isEmpty() || !given.keys(Use.UNKNOWN).isEmpty();
    return state == TrialState.STARTED || (isQuestion && takenIn == 0 && hasUnread);
  }

  /**
   * Returns the probe to run now, if any.
   *
   * @param isTime whether the pause after the last probe is over
   */
  Optional<Probe> dueProbe(boolean isTime) {
    boolean isWatched = state.usesCandidate() || isRecovering();
    boolean isDue =
        (isTime && isWatched)
            || (state == TrialState.STARTING && last == null)
            || (isAddressed() && needsProbe() && !probe().equals(probed));
    return isDue && (isInEffect() || !state.usesCandidate())
        ? Optional.of(probe())
        : Optional.empty();
  }

  private Probe probe() {
    return new Probe(order().round(), state, isInEffect());
  }

  private boolean needsProbe() {
    return switch (order().step()) {
      case CALL -> true;
      case FIRST, STORED, WITHDRAW -> false;
      case ASK, TRY, DECIDE -> order().staged();
    };
  }

  /** The rounds of a stage must not cost a write in the other processes. */
  private boolean isAddressed() {
    boolean isAsked =
        switch (order().step()) {
          case CALL, FIRST -> facts.isNamed();
          case TRY -> facts.isNamed() || state.usesCandidate() || answeredRound == 0;
          case ASK, DECIDE, STORED -> true;
          case WITHDRAW -> ticket != 0;
        };
    return isAsked && !facts.isOver() && !isUnready();
  }

  private boolean hasFinishedRound() {
    boolean isProbed = !needsProbe() || probe().equals(probed);
    return switch (order().step()) {
      case CALL, WITHDRAW -> isProbed;
      case FIRST, ASK, TRY, DECIDE -> isProbed && verdict != null;
      case STORED -> storedVerdict != null;
    };
  }

  private boolean isUnready() {
    return state == TrialState.CLAIMING || state == TrialState.STARTING;
  }

  private boolean isInEffect() {
    return state.usesCandidate() && appliedGeneration == facts.generation();
  }

  boolean isRecovering() {
    return state == TrialState.DROPPED
        && takenIn != 0
        && (unrecovered == null || !unrecovered.isEmpty());
  }

  // ---- outputs

  TrialState state() {
    return state;
  }

  long ticket() {
    return ticket;
  }

  /** Returns the components that passed before the candidate, and have failed since its end. */
  Set<String> unrecovered() {
    return Objects.requireNonNullElse(unrecovered, Set.of());
  }

  /** Returns null before the check. */
  @Nullable Verdict verdict() {
    return verdict;
  }

  /** Returns the keys that it could take while it runs, but has not read. */
  Set<Key> unused() {
    Set<Key> live = verdict == null ? Set.of() : verdict.keys(Use.LIVE);
    return takenIn != 0 && last != null ? last.unused() : live;
  }

  /**
   * Returns the answer, if there is something to say.
   *
   * @param isPreceded whether another release is about to be stored before this one
   */
  Optional<RoundAnswer> answer(boolean isMonitored, boolean isPreceded) {
    if (facts.isOver() || (answeredRound == 0 && !hasFault() && ticket == 0)) {
      return Optional.empty();
    }
    boolean isProvisional =
        order().step() != Step.STORED
            && (isPreceded
                || (verdict != null && isOutdated())
                || (state.usesCandidate() && !isInEffect()));
    Baseline unlessFailing = isMonitored ? Baseline.PASSING : Baseline.UNKNOWN;
    return Optional.of(
        new RoundAnswer(
            Order.proof(order().nonce(), facts.session()),
            order().index(),
            answeredRound,
            state,
            ticket,
            storedVerdict == null || isBystander() ? verdict : storedVerdict,
            failure,
            isProvisional,
            failedBefore.isEmpty() ? unlessFailing : Baseline.FAILING,
            state == TrialState.TRYING ? unused() : Set.of(),
            traffic()));
  }

  /** A reader that the release does not concern can have an older problem. */
  private boolean isBystander() {
    return verdict != null && !verdict.rejects() && !verdict.reads();
  }

  private @Nullable RequestTotals traffic() {
    if (last == null || last.requests() == null) {
      return null;
    }
    RequestCounts split = takenIn == 0 ? requests() : taken;
    return RequestTotals.of(first, between(first, split), between(split, requests()));
  }

  private RequestCounts requests() {
    return last == null ? NONE : Objects.requireNonNullElse(last.requests(), NONE);
  }

  private static RequestCounts between(RequestCounts from, RequestCounts to) {
    return new RequestCounts(to.served() - from.served(), to.failed() - from.failed());
  }

  private Order order() {
    return facts.order();
  }
}
