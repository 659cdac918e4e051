package io.quorate.recipes.job.internal;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.attempts.Intervention;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.job.internal.JobOrder.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives orders to a job, for the command line, the console and the test kit. The futures fail with
 * a {@link Refusal} if an order makes no sense.
 */
public record JobControl(QuorateClient client, String path) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration ANSWER_TIME = Duration.ofSeconds(2);

  /** An order was not stored. The message says why. */
  public static final class Refusal extends QuorateException {
    Refusal(String format, Object... arguments) {
      super(format.formatted(arguments));
    }
  }

  /**
   * The answer to an order.
   *
   * @param isDone whether the order has had its effect, or will have it
   * @param message sentences for the operator
   */
  public record Reply(boolean isDone, String message) {}

  /** Reads the job, including all earlier writes of other clients. */
  public CompletableFuture<JobStatus> status() {
    return client
        .syncAsync()
        .thenCompose(synced -> RemoteTree.read(client, tree -> JobZnodes.statusAt(tree, path)))
        .thenApply(this::require);
  }

  private JobStatus require(Optional<JobStatus> found) {
    JobStatus job = found.orElseThrow(() -> new Refusal("There is no job at %s.", path));
    if (!job.problem().isEmpty()) {
      throw new Refusal("%s", job.problem());
    }
    return job;
  }

  /**
   * The job as an order finds it.
   *
   * @param orders null if none waits
   */
  private record Seen(Optional<JobStatus> job, @Nullable Znode orders) {}

  private <R> CompletableFuture<R> intervene(Function<Seen, Intervention<R>> decide) {
    return Intervention.run(
        client, tree -> new Seen(JobZnodes.statusAt(tree, path), tree.get(ordersPath())), decide);
  }

  private String ordersPath() {
    return ZnodePath.child(path, JobZnodes.ORDERS);
  }

  /**
   * Requests a run for each unfinished period from the first to the last time.
   *
   * @param isForced whether to include the periods with an unknown outcome
   */
  public CompletableFuture<Reply> repeat(long firstMillis, long lastMillis, boolean isForced) {
    return intervene(seen -> repeat(seen, firstMillis, lastMillis, isForced));
  }

  private Intervention<Reply> repeat(Seen seen, long first, long until, boolean isForced) {
    JobStatus job = require(seen.job());
    requireObedient(job);
    String times = describe(first, until);
    if (first <= 0 || first > until) {
      throw new Refusal("Expected times after 1970 in rising order, found %s.", times);
    }
    long last = Math.min(until, job.state().doneMillis());
    if (first > last) {
      throw new Refusal(
          "The job has not reached %s. %s",
          time(first),
          job.isPaused() || job.runners() == 0
              ? "Resume or start it, and then repeat the periods that it skips."
              : "A period runs by itself at its time.");
    }
    PastPeriods periods = job.ledger().periods();
    if (!isForced && periods.finished().hasUnknown(first, last)) {
      throw new Refusal(
          "The outcome of periods up to %s is unknown, because their record is gone or an older"
              + " library has run them. If their work is not done, add --force.",
          time(periods.finished().unknownUntilMillis()));
    }
    JobState.Attempt open = job.state().open();
    TimeRanges candidates =
        periods
            .unfinished()
            .with(0, periods.listedAfterMillis())
            .without(periods.finished().times());
    if (!candidates.intersects(first, last)) {
      if (open != null && first <= open.plannedMillis() && open.plannedMillis() <= last) {
        throw new Refusal("The period %s still has attempts.", time(open.plannedMillis()));
      }
      // The time can be that of a success, or a mistake. Only the schedule could tell.
      String others =
          periods.unfinished().ranges().isEmpty()
              ? ""
              : " These periods are: " + describe(periods.unfinished()) + ".";
      return Intervention.none(
          new Reply(
              false, "Nothing runs, because no period at " + times + " is unfinished." + others));
    }
    if (job.ledger().requests().size() >= JobOrder.WAITING_MAX) {
      throw tooMany();
    }
    JobOrder order = new JobOrder(isForced ? Action.FORCE : Action.RUN, first, last);
    if (job.runners() == 0
        || (job.isPaused() && open != null && job.ledger().run().order() == null)) {
      String obstacle =
          job.runners() == 0
              ? "no process runs this job now"
              : "the present period must end first, which may need a resume";
      return Intervention.of(add(seen, order), new Reply(true, "Requested, but " + obstacle + "."));
    }
    return new Intervention<>(add(seen, order), () -> match(order, times));
  }

  /** Only a runner knows whether the schedule has a period at the requested times. */
  private CompletableFuture<Reply> match(JobOrder order, String times) {
    return poll(now -> !now.ledger().requests().contains(order), ANSWER_TIME)
        .thenApply(
            now ->
                order.equals(now.ledger().unmatched())
                    ? new Reply(
                        false,
                        "Nothing runs, because the schedule has no unfinished period at "
                            + times
                            + ".")
                    : new Reply(true, "Requested."));
  }

  /** Ends the alert for the failures from the first to the last time. */
  public CompletableFuture<Reply> dismiss(long firstMillis, long lastMillis) {
    return intervene(
        seen -> {
          JobStatus job = require(seen.job());
          long manual = job.ledger().failedManualMillis();
          TimeRanges failed = job.ledger().periods().failed();
          TimeRanges all = manual == 0 ? failed : failed.with(manual, manual);
          List<TimeRanges.Range> met =
              all.ranges().stream()
                  .filter(it -> it.lastMillis() >= firstMillis && it.firstMillis() <= lastMillis)
                  .toList();
          if (met.isEmpty()) {
            throw all.ranges().isEmpty()
                ? new Refusal("The job has no failure to dismiss.")
                : new Refusal("No period has failed then. These have: %s.", describe(all));
          }
          long first = met.get(0).firstMillis();
          long last = met.get(met.size() - 1).lastMillis();
          if (first < firstMillis || last > lastMillis) {
            throw new Refusal("Dismiss the whole range, %s.", describe(first, last));
          }
          String message = "Dismissed " + describe(new TimeRanges(met)) + ".";
          return Intervention.of(
              add(seen, new JobOrder(Action.DISMISS, first, last)), new Reply(true, message));
        });
  }

  /**
   * Ends the open run and the requested ones, and waits for the confirmation of its process.
   *
   * @param plannedMillis the run that the operator has seen; null for any
   */
  public CompletableFuture<Reply> cancel(@Nullable Long plannedMillis, Duration atMost) {
    return intervene(
        seen -> {
          JobStatus job = require(seen.job());
          requireObedient(job);
          JobState.Attempt open = job.state().open();
          boolean hasRequests = job.ledger().hasRequests();
          if (open == null && !hasRequests) {
            throw new Refusal("The job has no run to cancel.");
          }
          // The runs of one request follow each other too quickly to be told apart.
          boolean isRequested = hasRequests && (open == null || job.ledger().run().order() != null);
          if (open == null || isRequested) {
            JobOrder all = new JobOrder(Action.CANCEL, 0, job.state().doneMillis());
            return new Intervention<>(add(seen, all), () -> confirmRequests(job, all, atMost));
          }
          long planned = open.plannedMillis();
          if (plannedMillis != null && plannedMillis != planned) {
            throw new Refusal("The run for %s has ended.", time(plannedMillis));
          }
          return new Intervention<>(
              add(seen, new JobOrder(Action.CANCEL, planned, planned)),
              () -> confirmation(planned, atMost));
        });
  }

  private CompletableFuture<Reply> confirmRequests(JobStatus job, JobOrder order, Duration atMost) {
    return status()
        .thenCompose(
            now -> {
              long planned = now.ledger().run().plannedMillis();
              boolean wasOpen =
                  isOpen(now, planned)
                      || now.lastAttemptAt(planned)
                          .filter(last -> !job.state().history().contains(last))
                          .filter(last -> last.error().startsWith(JobProgress.CANCELLED))
                          .isPresent();
              return wasOpen && order.covers(planned)
                  ? confirmation(planned, atMost)
                  : CompletableFuture.completedFuture(
                      new Reply(true, "Cancelled the requested runs."));
            });
  }

  private CompletableFuture<Reply> confirmation(long plannedMillis, Duration atMost) {
    String run = "The run for " + time(plannedMillis);
    return poll(job -> !isOpen(job, plannedMillis), atMost)
        .thenApply(
            job -> {
              if (isOpen(job, plannedMillis)) {
                return new Reply(
                    false,
                    run
                        + " has not stopped yet, and can still commit. The cancellation stays in"
                        + " force.");
              }
              Optional<JobState.Entry> last = job.lastAttemptAt(plannedMillis);
              String error = last.map(JobState.Entry::error).orElse("");
              if (error.equals(JobProgress.CANCELLED)) {
                return new Reply(
                    true,
                    run
                        + " is cancelled, and counts as failed. SQL that it has committed before"
                        + " stays. No requested run is left.");
              }
              if (last.filter(it -> it.ending() == JobState.Ending.SUCCEEDED).isPresent()) {
                return new Reply(false, run + " has succeeded before the cancellation.");
              }
              return new Reply(
                  false,
                  run
                      + " gets no further attempt. But an attempt was lost or was committing, so"
                      + " its SQL may still take effect.");
            });
  }

  /** A runner that has not seen an order yet can still begin an attempt. */
  private static boolean isOpen(JobStatus job, long plannedMillis) {
    JobState.Attempt open = job.state().open();
    return (open != null && open.plannedMillis() == plannedMillis)
        || (job.runners() > 0 && job.storedOpenMillis() == plannedMillis);
  }

  /**
   * Makes one attempt for a planned time, once a process has started the job.
   *
   * @return the attempt; empty if it has not ended in time
   */
  public CompletableFuture<Optional<JobState.Entry>> attempt(long plannedMillis, Duration atMost) {
    JobOrder order = new JobOrder(Action.TRY, plannedMillis, plannedMillis);
    Predicate<JobStatus> hasEnded =
        job -> !job.ledger().requests().contains(order) && !isOpen(job, plannedMillis);
    long deadline = client.spi().nanoTime() + atMost.toNanos();
    return until(this::hasProcess, Boolean::booleanValue, deadline)
        .thenCompose(
            isStarted -> {
              if (!isStarted) {
                throw new Refusal("No process has started the job %s.", path);
              }
              return intervene(seen -> Intervention.of(add(seen, order), true));
            })
        .thenCompose(
            stored ->
                until(
                    () -> RemoteTree.read(client, tree -> JobZnodes.statusAt(tree, path)),
                    job -> job.filter(hasEnded).isPresent(),
                    deadline))
        .thenApply(job -> job.filter(hasEnded).flatMap(it -> it.lastAttemptAt(plannedMillis)));
  }

  private CompletableFuture<Boolean> hasProcess() {
    return Futures.names(client.childrenAsync(path))
        .thenApply(
            names ->
                names.stream()
                    .anyMatch(
                        it -> it.startsWith(JobZnodes.RUNNER) || it.startsWith(JobZnodes.OFF)));
  }

  private CompletableFuture<JobStatus> poll(Predicate<JobStatus> isDone, Duration atMost) {
    return until(this::status, isDone, client.spi().nanoTime() + atMost.toNanos());
  }

  /** Repeats a read until its result is the wanted one, or the time is over. */
  private <T> CompletableFuture<T> until(
      Supplier<CompletableFuture<T>> read, Predicate<T> isWanted, long deadlineNanos) {
    return read.get()
        .thenCompose(
            found -> {
              if (isWanted.test(found) || client.spi().nanoTime() - deadlineNanos >= 0) {
                return CompletableFuture.completedFuture(found);
              }
              CompletableFuture<Boolean> pause = new CompletableFuture<>();
              client.spi().schedule(POLL_INTERVAL, () -> pause.complete(true));
              return pause.thenCompose(over -> until(read, isWanted, deadlineNanos));
            });
  }

  private Supplier<CompletableFuture<?>> add(Seen seen, JobOrder order) {
    List<Op> ops = addition(ordersPath(), seen.orders(), order);
    return () -> client.multiAsync(ops);
  }

  private List<Op> addition(String at, @Nullable Znode stored, JobOrder order) {
    if (stored == null) {
      return List.of(
          Op.create(at, JobZnodes.ORDERS_CODEC.encode(new JobOrder.Waiting(List.of(order)))));
    }
    List<JobOrder> all =
        new ArrayList<>(JobZnodes.ORDERS_CODEC.decode(path, stored.data()).orders());
    if (!all.isEmpty() && all.get(all.size() - 1).equals(order)) {
      // Each change of the orders makes a runner repeat its transaction.
      return List.of(Op.checkCzxid(at, stored.stat().czxid()));
    }
    if (all.size() >= JobOrder.WAITING_MAX && order.action() != Action.CANCEL) {
      throw tooMany();
    }
    all.remove(order);
    all.add(order);
    byte[] data = JobZnodes.ORDERS_CODEC.rewrite(path, stored.data(), new JobOrder.Waiting(all));
    return List.of(
        Op.checkCzxid(at, stored.stat().czxid()), Op.set(at, data, stored.stat().version()));
  }

  private Refusal tooMany() {
    return new Refusal(
        "The job has %d waiting orders. Wait for them, or cancel them.", JobOrder.WAITING_MAX);
  }

  private static void requireObedient(JobStatus job) {
    if (job.hasOlderLibrary()) {
      throw new Refusal(
          "The job runs with an older library, which can neither repeat nor cancel a period."
              + " Upgrade its processes. To end a hanging run, use quorate break.");
    }
  }

  public static String describe(TimeRanges times) {
    return times.ranges().stream()
        .map(it -> describe(it.firstMillis(), it.lastMillis()))
        .collect(Collectors.joining(", "));
  }

  /** Returns a range in the form that {@code quorate job run} takes. */
  public static String describe(long firstMillis, long lastMillis) {
    return time(firstMillis) + (firstMillis == lastMillis ? "" : ".." + time(lastMillis));
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
