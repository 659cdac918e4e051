package io.quorate.recipes.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.Deadline;
import io.quorate.client.InsufficientSpaceException;
import io.quorate.client.MultiResult;
import io.quorate.client.NoAuthException;
import io.quorate.client.Op;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.OverloadedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;
import io.quorate.recipes.config.RolloutMachine.Mode;
import io.quorate.recipes.config.RolloutMachine.Position;
import io.quorate.recipes.config.internal.Documents;
import io.quorate.recipes.config.internal.Instruction;
import io.quorate.recipes.config.internal.ReaderProcess;
import io.quorate.recipes.config.internal.RolloutZnodes;
import io.quorate.recipes.internal.Attempts;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Retries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends the writes of one rollout. The driver calls it on its executor. */
final class Proposal {
  /** The last transaction has five operations for each value, and the servers limit its work. */
  static final int VALUES_MAX = 400;

  /** So many chosen processes are checked once more in the last transaction. */
  private static final int GUARDS_MAX = 100;

  private static final Duration UNDO_TIMEOUT = Duration.ofMinutes(5);

  final String id;
  final Draft draft;
  final Draft.Plan plan;
  final Mode mode;
  final RolloutZnodes places;
  final String nonce;

  private final QuorateClient client;

  /** Each of its writes has a definite result, or ends with the session. */
  private final QuorateClient untimed;

  /** The entries that may exist. */
  private final Set<String> entries = new LinkedHashSet<>();

  private int announcedRound;

  /** The zxid of the last announcement. The release can only come later. */
  private volatile long announcedZxid;

  Proposal(QuorateClient client, String id, Draft draft, Draft.Plan plan, Mode mode) {
    this.client = client;
    this.untimed = client.spi().withoutRequestTimeout();
    this.id = id;
    this.draft = draft;
    this.plan = plan;
    this.mode = mode;
    this.places = new RolloutZnodes(client.namespace());
    this.nonce = "%016x%016x".formatted(client.spi().nextSecret(), client.spi().nextSecret());
  }

  /** Returns the entry with this suffix for each value. */
  List<String> entries(String suffix) {
    return plan.paths().stream().map(path -> places.entry(path, id + suffix)).toList();
  }

  boolean isAnnounced() {
    return announcedRound > 0;
  }

  /** Tells the readers about a round, unless they know it. */
  CompletableFuture<?> announce(Position at, List<ReaderProcess> chosen) {
    if (at.round() == announcedRound) {
      return completedFuture(true);
    }
    if (plan.paths().size() > VALUES_MAX) {
      throw new IllegalArgumentException(
          "A rollout can change %d values, but this one changes %d. Divide the release, or force it."
              .formatted(VALUES_MAX, plan.paths().size()));
    }
    List<CompletableFuture<MultiResult>> sent = new ArrayList<>();
    if (!isAnnounced() && !at.isStored()) {
      // The data can fill a request by itself. The readers wait for the orders.
      List<String> paths = entries("");
      for (int i = 0; i < paths.size(); i++) {
        sent.add(untimed.multiAsync(create(paths.get(i), plan.changes().get(i).after())));
      }
    }
    sent.add(untimed.multiAsync(orders(at, chosen)));
    return Futures.all(sent).thenAccept(done -> announcedZxid = done.get(done.size() - 1).zxid());
  }

  private List<Op> orders(Position at, List<ReaderProcess> chosen) {
    List<Op> ops = new ArrayList<>();
    for (String entry : entries(RolloutZnodes.ORDER)) {
      int index = ops.size();
      List<Long> sessions =
          chosen.stream()
              .filter(
                  it ->
                      at.step() != Instruction.Step.STORED
                          && it.answers().stream().anyMatch(answer -> answer.via() == index))
              .map(ReaderProcess::session)
              .toList();
      byte[] data =
          Instruction.CODEC.encode(
              new Instruction(
                  nonce,
                  index,
                  baseOf(index),
                  mode == Mode.STAGED,
                  at.step(),
                  at.round(),
                  sessions));
      ops.add(isAnnounced() ? Op.set(entry, data) : create(entry, data));
    }
    announcedRound = at.round();
    return ops;
  }

  private long baseOf(int index) {
    return Instruction.versionOf(plan.found().get(plan.changes().get(index).key()));
  }

  /** Returns a value that another client has written since the start or since the commit. */
  Optional<String> overwritten(Map<String, Znode> znodes, boolean isStored) {
    return IntStream.range(0, plan.paths().size())
        .filter(
            i -> {
              Znode now = znodes.get(plan.paths().get(i));
              return isStored
                  ? !Arrays.equals(Documents.dataOf(now), plan.changes().get(i).after())
                  : Instruction.versionOf(now) != baseOf(i);
            })
        .mapToObj(plan.paths()::get)
        .findFirst();
  }

  CompletableFuture<?> awaitApproval(int stage) {
    return untimed.multiAsync(
        entries(RolloutZnodes.GATE + stage).stream().map(gate -> create(gate, null)).toList());
  }

  /** Writes an entry that ends with the rollout. A failure does not matter. */
  void show(String entry, byte[] data) {
    // The label makes the journal of the console keep the last progress.
    var unused =
        untimed.multiAsync(
            Op.label(entry, "progress", ""),
            entries.contains(entry) ? Op.set(entry, data) : create(entry, data));
  }

  /** Returns whether this client may write an entry. */
  CompletableFuture<Boolean> mayShow(String entry) {
    return Futures.orIf(
        NoAuthException.class,
        untimed
            .multiAsync(Op.create(entry, null, CreateMode.EPHEMERAL), Op.delete(entry))
            .thenApply(done -> true),
        false);
  }

  private Op create(String entry, byte @Nullable [] data) {
    entries.add(entry);
    return Op.create(entry, data, CreateMode.EPHEMERAL);
  }

  /**
   * Stores the release. Only the session that owns the orders can set them, so the transaction
   * fails after an abort, and in a later session.
   *
   * @return empty if the values are stored already
   */
  CompletableFuture<Optional<Release>> store(Position at, List<ReaderProcess> chosen) {
    if (!isAnnounced()) {
      return draft.copy(mode == Mode.FORCED).publishAsync();
    }
    Draft last = mode == Mode.STAGED ? draft.exactly(plan) : draft.copy(false).within(plan);
    orders(at, chosen).forEach(last::with);
    if (mode == Mode.STAGED) {
      // The stored values replace the candidates at once.
      entries("").forEach(data -> last.with(Op.delete(data)));
      chosen.stream()
          .flatMap(it -> it.reports().stream())
          .limit(GUARDS_MAX)
          .forEach(report -> last.with(Op.check(report, WriteOp.ANY_VERSION)));
    }
    CompletableFuture<Optional<Release>> sent = last.publishAsync();
    return Futures.recover(OutcomeUnknownException.class, sent, () -> settle(sent));
  }

  /** Makes sure that an unanswered transaction cannot succeed later, and looks it up. */
  CompletableFuture<Optional<Release>> settle(CompletableFuture<Optional<Release>> unknown) {
    String order = entries(RolloutZnodes.ORDER).get(0);
    return new Attempts(client, "rollout " + id)
        .repeatIdempotent(
            inTime ->
                findRelease()
                    .thenCompose(
                        found ->
                            found.isPresent()
                                ? completedFuture(found)
                                : Futures.orIfGone(inTime.multiAsync(Op.delete(order)), null)
                                    .thenCompose(gone -> findRelease())))
        .exceptionallyCompose(failure -> unknown)
        .thenApply(
            found ->
                Optional.of(
                    found.orElseThrow(
                        () ->
                            new UnavailableException(
                                "the writer lost contact before it could store the release"))));
  }

  /** Returns the release that has given all values their new data since the rollout began. */
  private CompletableFuture<Optional<Release>> findRelease() {
    List<CompletableFuture<List<Release>>> found =
        plan.changes().stream().map(this::releasesWith).toList();
    return Futures.all(found)
        .thenApply(
            all ->
                all.stream().anyMatch(List::isEmpty)
                    ? Optional.empty()
                    : all.stream()
                        .map(it -> it.get(0))
                        .max(Comparator.comparingLong(Release::number))
                        .map(this::withKeys));
  }

  /** Reads the history of the value, because a writer need not be able to read the folder. */
  private CompletableFuture<List<Release>> releasesWith(ValueChange change) {
    Releases value = new Releases(client, draft.releases().pathOf(change.key()));
    return value
        .listAsync()
        .thenCompose(
            all ->
                Futures.all(
                    all.stream()
                        .filter(it -> it.zxid() > announcedZxid && it.keys().contains(""))
                        .map(
                            it ->
                                value
                                    .valueAtAsync("", it.number())
                                    .thenApply(
                                        data ->
                                            Optional.of(it)
                                                .filter(
                                                    any ->
                                                        Arrays.equals(
                                                            data.orElse(null), change.after()))))
                        .toList()))
        .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
  }

  private Release withKeys(Release it) {
    return new Release(
        it.number(),
        it.zxid(),
        it.timeMillis(),
        it.author(),
        it.message(),
        it.commit(),
        plan.keys(),
        it.isOutside(),
        it.isForced());
  }

  /** Repeating it is safe, because values that are restored already stay as they are. */
  CompletableFuture<?> undo(long release) {
    Draft inverse =
        draft.inverse(plan, release).message("Undo release " + release + ", whose rollout failed");
    Deadline patience = Deadline.after(UNDO_TIMEOUT, client.spi()::nanoTime);
    return retrying(() -> !patience.hasPassed(), inverse::publishAsync);
  }

  private <T> CompletableFuture<T> retrying(
      BooleanSupplier isInTime, Supplier<CompletableFuture<T>> write) {
    Predicate<Throwable> isTemporary =
        failure ->
            Futures.isSessionEnd(failure)
                || failure instanceof UnavailableException
                || failure instanceof OverloadedException
                || failure instanceof InsufficientSpaceException;
    return Retries.run(
        Retries.withBackoff(
            client.spi(),
            Duration.ofMillis(50),
            Duration.ofSeconds(2),
            isTemporary.and(any -> isInTime.getAsBoolean())),
        Retries.whileInSession(client),
        write);
  }

  /** Deletes the entries one by one, because some can be missing. Never fails. */
  CompletableFuture<?> withdraw() {
    long session = client.sessionId();
    List<String> all = new ArrayList<>(entries);
    all.sort(Comparator.comparing(entry -> !entry.endsWith(RolloutZnodes.ORDER)));
    return Futures.all(
        all.stream()
            .map(
                entry ->
                    retrying(
                            () -> client.sessionId() == session,
                            () -> untimed.multiAsync(Op.delete(entry)))
                        .handle((done, failure) -> true))
            .toList());
  }
}
