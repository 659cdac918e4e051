package io.quorate.recipes.config.internal.reader;

import io.quorate.client.Subscription;
import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.protocol.RoundAnswer;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.process.ThisProcess;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link ReaderMachine} for one rollout. It outlasts the rollout while the process still has
 * something to report about it. Confined to the executor of its reader.
 */
final class Trial {
  private static final Duration PROBE_PAUSE = Duration.ofSeconds(1);

  /** The longest wait of a start for the writer. A shorter session timeout replaces it. */
  private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(3);

  /** A report has 16 KiB, and can name each key three times. */
  private static final int KEY_CHARS_MAX = 4_000;

  private final ReaderContext context;
  private final ReaderMachine machine;
  private ConfigCandidate candidate;

  /** The newest candidate that had all its data. */
  private ConfigCandidate whole;

  private boolean isOver;
  private boolean hasLostData;
  private boolean isClaimTimed;
  private boolean wasStored;
  private long storedGeneration = Long.MAX_VALUE;
  private ThisProcess.@Nullable Start start;
  private @Nullable CompletableFuture<Verdict> checking;
  private @Nullable CompletableFuture<?> probing;
  private @Nullable Subscription pause;

  /**
   * @param ticket the granted claim with which the process has started; otherwise 0
   */
  Trial(ReaderContext context, ConfigCandidate candidate, long ticket) {
    this.context = context;
    this.candidate = candidate;
    this.whole = candidate;
    this.machine = new ReaderMachine(facts(0, false), ticket);
    followStart();
  }

  ConfigCandidate candidate() {
    return whole;
  }

  TrialState state() {
    return machine.state();
  }

  long ticket() {
    return machine.ticket();
  }

  boolean isWithdrawn() {
    return isOver || candidate.order().step() == Step.WITHDRAW;
  }

  boolean isOver() {
    return isOver;
  }

  /**
   * @param now null if the order has disappeared
   */
  void see(@Nullable ConfigCandidate now, boolean hasSameRoots) {
    isOver |= now == null;
    if (now != null) {
      // Half a release must not stay in use.
      hasLostData |= hasSameRoots && now.changes().size() < candidate.changes().size();
      candidate = now;
      whole = now.isComplete() && !(hasLostData && start != null) ? now : whole;
    }
  }

  /**
   * Tells the machine the present facts.
   *
   * @param result that of the newest stored values, if there is one
   */
  void update(
      Values stored, long generation, boolean isStarting, @Nullable StoredValuesResult result) {
    Verdict verdict = machine.verdict();
    boolean claims =
        candidate.order().staged() && !isOver && (verdict == null || verdict.affects());
    context.process.claim(this, claims ? candidate.id() : null, candidate.createdZxid());
    if (candidate.order().step() == Step.STORED) {
      storedGeneration = Math.min(storedGeneration, generation);
    }
    if (result != null && result.generation() >= storedGeneration) {
      machine.settled(result.verdict());
    }
    machine.see(facts(generation, isStarting));
    wasStored = wasStored || (start != null && whole.isIn(stored));
    followStart();
  }

  private ReaderMachine.Facts facts(long generation, boolean isStarting) {
    Order order = candidate.order();
    long session = context.client.sessionId();
    return new ReaderMachine.Facts(
        order,
        isOver,
        session,
        (session != 0 && candidate.named().contains(session)) || order.audience().covers(session),
        candidate.isComplete(),
        candidate.isIntact() && !hasLostData,
        generation,
        isStarting,
        order.step() == Step.TRY && wantsStart(),
        context.process.rivalOf(this).isPresent());
  }

  private boolean wantsStart() {
    return candidate
        .order()
        .starts()
        .applications()
        .contains(Texts.name(context.process.application()));
  }

  /** Keeps the readiness of the process in line with the machine. */
  private void followStart() {
    if (state() == TrialState.CLAIMING && !isClaimTimed) {
      isClaimTimed = true;
      Duration timeout = Collections.min(List.of(CLAIM_TIMEOUT, context.client.sessionTimeout()));
      var unused = context.after(timeout, machine::claimExpired);
    } else if (state() == TrialState.STARTING && start == null) {
      start = context.process.newStart();
    } else if (state() != TrialState.STARTING && start != null) {
      (state() == TrialState.FAILED ? start.failed() : start.ready()).complete(null);
    }
  }

  void applied(long generation, Verdict verdict) {
    machine.applied(generation, verdict);
  }

  /**
   * Starts the calls that are due.
   *
   * @param hasSameRoots whether the reader still follows the roots of these values
   */
  void work(Values stored, long generation, BooleanSupplier hasSameRoots) {
    if (checking == null && machine.needsCheck()) {
      checking = Futures.call(() -> context.application.check(whole.over(stored)));
      context.whenJudged(
          "asked",
          checking,
          verdict -> {
            checking = null;
            if (hasSameRoots.getAsBoolean()) {
              // A process that an earlier start has left unready can give no evidence.
              boolean isUnready =
                  (!context.process.isReady() && state() != TrialState.STARTED)
                      || context.application.needsRestart();
              machine.checked(generation, isUnready ? verdict.withoutTrial() : verdict);
            }
          });
    }
    if (probing == null) {
      machine.dueProbe(pause == null).ifPresent(this::probe);
    }
  }

  private void probe(ReaderMachine.Probe probe) {
    // A use that comes after the health check is no evidence yet.
    Verdict verdict = Objects.requireNonNullElse(machine.verdict(), Verdict.VALID);
    Set<Key> unused = new TreeSet<>(verdict.keys(Use.LIVE));
    unused.removeIf(key -> probe.isInEffect() && context.application.hasUsed(key));
    CompletableFuture<Map<String, String>> health = context.checkHealth(candidate.order().staged());
    probing = health;
    context.when(
        health,
        failure -> Map.of("health check", Fault.threw(failure)),
        failures -> {
          probing = null;
          long nanos = context.client.spi().nanoTime();
          machine.probed(
              probe, new ReaderMachine.Sample(nanos, failures, context.requests(), unused));
          pause = pause != null ? pause : context.after(PROBE_PAUSE, () -> pause = null);
        });
  }

  Optional<RoundAnswer> answer(Collection<Trial> all) {
    boolean isPreceded =
        all.stream().anyMatch(it -> !it.isOver && it.candidate.precedes(candidate));
    return machine
        .answer(context.isMonitored(), isPreceded)
        .map(
            answer ->
                context
                    .process
                    .rivalOf(this)
                    .map(id -> answer.with(Verdict.rejected(null, Texts.busy(id)), answer.unused()))
                    .orElse(answer))
        .map(answer -> answer.map(shortNames(answer.verdict())));
  }

  /**
   * Replaces each path by its index. If the keys do not fit into a report, whole values stand for
   * most of them. The misspelled keys stay as long as there is room.
   */
  private UnaryOperator<Key> shortNames(@Nullable Verdict verdict) {
    Set<Key> merged = new HashSet<>();
    if (verdict != null && verdict.allKeys().mapToInt(Trial::charsOf).sum() > KEY_CHARS_MAX) {
      verdict.allKeys().forEach(merged::add);
      int room = KEY_CHARS_MAX / 2;
      for (Key key : verdict.keys(Use.UNKNOWN)) {
        room -= charsOf(key);
        if (room >= 0) {
          merged.remove(key);
        }
      }
    }
    return key -> {
      Integer index = whole.indexes().get(key.path());
      return index == null
          ? new Key("", key.name())
          : new Key(index.toString(), merged.contains(key) ? "" : key.field());
    };
  }

  private static int charsOf(Key key) {
    return key.field().isEmpty() ? 0 : key.field().length() + "['000',''],".length();
  }

  /** Returns why the process needs a restart because of this rollout. */
  Optional<String> damage() {
    if (start != null && !wasStored && (isOver || !state().usesCandidate())) {
      return Optional.of(
          "has started with a value of %s that was not stored%s"
              .formatted(
                  Texts.list(whole.changes().keySet()),
                  context.process.isReady() ? "" : ", and is not ready"));
    }
    return state() == TrialState.FAILED
        ? Optional.of("is not ready, because its start has failed")
        : Optional.of(machine.unrecovered())
            .filter(components -> !components.isEmpty())
            .map(components -> "unhealthy since a rollback (" + Texts.list(components) + ")");
  }

  /** Returns the keys of the stored release that another process has proven only by its start. */
  Set<Key> unproven() {
    return state() == TrialState.STORED && start == null && wantsStart()
        ? machine.unused()
        : Set.of();
  }

  boolean isDone() {
    return isOver && !state().usesCandidate() && !machine.isRecovering() && damage().isEmpty();
  }

  void end() {
    context.process.claim(this, null, 0);
    Stream.of(checking, probing).filter(Objects::nonNull).forEach(call -> call.cancel(false));
    Optional.ofNullable(pause).ifPresent(Subscription::close);
  }
}
