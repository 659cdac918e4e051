package io.quorate.recipes.config.internal;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.internal.ConfigReader.Values;
import io.quorate.recipes.internal.Futures;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link ConfigReader} in one rollout. Confined to its executor.
 *
 * <p>A generation is a number that rises with each change of the reader's stored values.
 */
final class Trial {
  private final ReaderContext context;
  private final QuorateClient client;
  private final HealthProbe health;
  private CandidateRelease candidate;
  private @Nullable CompletableFuture<Verdict> checking;

  // ---- generations: the present one, and those of the check, the use and the commit
  private long generation;
  private long tested = -1;
  private long applied = -1;
  private long storedIn = Long.MAX_VALUE;

  /** The session in which this reader took the candidate; 0 if it has not. */
  private long takenIn;

  /** Whether this reader must never use the candidate again. */
  private boolean spent;

  // ---- the answer
  private @Nullable Verdict verdict;
  private String failure = "";
  private int answeredRound;

  /** The verdict about the stored release. */
  private @Nullable Verdict result;

  /** How many reasons are on their way into the answer. */
  private int explaining;

  Trial(ReaderContext context, CandidateRelease candidate) {
    this.context = context;
    this.client = context.client;
    this.health = new HealthProbe(context);
    this.candidate = candidate;
  }

  CandidateRelease candidate() {
    return candidate;
  }

  Instruction order() {
    return candidate.order();
  }

  void see(CandidateRelease now, boolean hasSameRoots) {
    // Half a release must not stay in use.
    spent |= hasSameRoots && now.changes().size() < candidate.changes().size();
    candidate = now;
  }

  void update(long present, Reporter.@Nullable State state) {
    generation = present;
    if (order().stored()) {
      storedIn = Math.min(storedIn, generation);
      result = state != null && state.generation() >= storedIn ? state.verdict() : null;
    }
    if (order().staged()) {
      context.process.claim(
          this, is(Verdict.Kind.UNAFFECTED) ? null : candidate.id(), candidate.createdZxid());
      spent |= !candidate.isIntact() || (takenIn != 0 && takenIn != client.sessionId());
      if (isWanted()) {
        takenIn = client.sessionId();
      }
    }
  }

  /** Returns whether the application shall use the candidate now. */
  boolean isWanted() {
    return !spent
        && !order().stored()
        && is(Verdict.Kind.ACCEPTED)
        && health.hasBaseline()
        && candidate.chosen().contains(client.sessionId())
        && context.process.rivalOf(this).isEmpty();
  }

  void applied(long base, Verdict outcome, Values values) {
    applied = base;
    judge(outcome, values);
  }

  /**
   * Starts the checks that are due.
   *
   * @param hasSameRoots whether the reader still follows the roots of these values
   */
  void work(Values stored, ConfigReader.Application application, BooleanSupplier hasSameRoots) {
    if (checking == null && isOutdated() && candidate.isComplete()) {
      long base = generation;
      Values values = candidate.over(stored);
      checking = Futures.call(() -> application.check(values));
      context.whenJudged(
          "asked",
          checking,
          outcome -> {
            checking = null;
            if (hasSameRoots.getAsBoolean() && isOutdated()) {
              tested = base;
              verdict = outcome.rejects() ? verdict : outcome;
              judge(outcome, values);
            }
          });
    }
    if (order().staged()) {
      health.poll(
          isInEffect() ? order().round() : 0,
          why -> explain(why, candidate.over(stored), reason -> failure = reason));
    }
  }

  private void judge(Verdict outcome, Values values) {
    if (outcome.rejects()) {
      explain(outcome.reason(), values, reason -> verdict = Verdict.rejected(reason));
    }
  }

  private void explain(String reason, Values values, Consumer<String> publish) {
    spent = true;
    explaining++;
    context.when(
        context.publishable(reason, values),
        RolloutTexts::of,
        publish.andThen(done -> explaining--));
  }

  Optional<ReaderReport.Answer> answer(Collection<Trial> all) {
    Verdict now = verdict;
    // A reader that this release does not affect can have an older problem.
    if (result != null && (now == null || (result.rejects() && !is(Verdict.Kind.UNAFFECTED)))) {
      now = result;
    } else if (spent && !order().stored() && explaining == 0 && is(Verdict.Kind.ACCEPTED)) {
      now = Verdict.UNTESTABLE;
    }
    if (now != null && explaining == 0 && hasFinishedRound()) {
      answeredRound = order().round();
    }
    if (now == null || (answeredRound == 0 && !now.rejects())) {
      return Optional.empty();
    }
    boolean isProvisional =
        isOutdated()
            || explaining > 0
            || (order().step() == Instruction.Step.DECIDE && isWanted() && !isInEffect())
            || all.stream().anyMatch(other -> other.candidate.precedes(candidate));
    return Optional.of(
        new ReaderReport.Answer(
            Instruction.proof(order().nonce(), client.sessionId()),
            order().index(),
            answeredRound,
            context
                .process
                .rivalOf(this)
                .map(id -> Verdict.rejected(RolloutTexts.busy(id)))
                .orElse(now),
            failure,
            isProvisional,
            health.isConclusive()));
  }

  private boolean hasFinishedRound() {
    if (order().stored() || isWanted()) {
      return order().staged() ? health.hasPassed(order().round()) : isInEffect();
    }
    // The rounds of a stage must not cost a write in the other processes.
    boolean isAddressed =
        order().step() != Instruction.Step.TRY
            || answeredRound == 0
            || candidate.chosen().contains(client.sessionId());
    return isAddressed && (health.hasBaseline() || !order().staged());
  }

  /** Returns whether the application has finished taking the values of this rollout. */
  private boolean isInEffect() {
    return order().stored() ? result != null : isWanted() && applied == generation;
  }

  /** A candidate in use needs no new check, because applying it is one. */
  private boolean isOutdated() {
    return tested != generation && takenIn == 0 && !order().stored() && !is(Verdict.Kind.REJECTED);
  }

  private boolean is(Verdict.Kind kind) {
    return verdict != null && verdict.kind() == kind;
  }

  void end() {
    context.process.claim(this, null, 0);
    health.end();
    Optional.ofNullable(checking).ifPresent(call -> call.cancel(false));
  }

  /** After the end, finds out whether the rollback has restored the health of this process. */
  void watchRecovery() {
    boolean hasFailed = !failure.isEmpty() || (result != null && result.rejects());
    if (order().stored() ? hasFailed : takenIn != 0) {
      health.watchRecovery();
    }
  }
}
