package io.quorate.recipes.config.internal.writer;

import static java.util.concurrent.CompletableFuture.completedFuture;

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
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.ValueChange;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.protocol.Places;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import io.quorate.recipes.config.internal.writer.RolloutMachine.Position;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Retries;
import io.quorate.recipes.internal.znodes.Attempts;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends the writes of one rollout. The driver calls it on its executor. */
public final class Proposal {
  /** The last transaction has five operations for each value, and the servers limit its work. */
  public static final int VALUES_MAX = 400;

  /** So many chosen processes are checked once more in the last transaction. */
  private static final int GUARDS_MAX = 100;

  /** The draft of the rollout. */
  public interface Store {
    /** Stores the release together with further operations. It is empty if no value differs. */
    CompletableFuture<Optional<Release>> store(List<Op> further, List<String> withoutEvidence);
  }

  final String id;
  final String message;
  final Plan plan;
  final ChangedValues changes;
  final Options options;
  final Places places;
  final String nonce;

  private final QuorateClient client;
  private final Store draft;

  /** Each of its writes has a definite result, or ends with the session. */
  private final QuorateClient untimed;

  /** The entries that may exist. */
  private final Set<String> entries = new LinkedHashSet<>();

  private int announcedRound;

  /** The zxid of the last announcement. The release can only come later. */
  private volatile long announcedZxid;

  /** Parses the documents, so it must not run on an event loop. */
  public Proposal(
      QuorateClient client, String id, String message, Plan plan, Options options, Store draft) {
    this.client = client;
    this.untimed = client.spi().withoutRequestTimeout();
    this.id = id;
    this.draft = draft;
    this.plan = plan;
    this.message = message;
    this.changes = plan.describe();
    this.options = options;
    this.places = new Places(client.namespace());
    this.nonce = "%016x%016x".formatted(client.spi().nextSecret(), client.spi().nextSecret());
  }

  /** Returns the entry with this suffix for each value. */
  List<String> entries(String suffix) {
    return plan.paths().stream().map(path -> places.entry(path, id + suffix)).toList();
  }

  boolean isStaged() {
    return options.mode() == Mode.STAGED;
  }

  boolean isAnnounced() {
    return announcedRound > 0;
  }

  /** Tells the readers about a round, unless they know it. */
  CompletableFuture<?> announce(Position at) {
    if (at.round() == announcedRound) {
      return completedFuture(true);
    }
    if (plan.paths().size() > VALUES_MAX) {
      throw new IllegalArgumentException(
          "A rollout can change %d values, but this one changes %d. Divide the release, or force it."
              .formatted(VALUES_MAX, plan.paths().size()));
    }
    List<CompletableFuture<MultiResult>> sent = new ArrayList<>();
    if (!isAnnounced() && at.step() != Step.STORED) {
      // The data can fill a request by itself. The readers wait for the orders.
      List<String> paths = entries("");
      for (int i = 0; i < paths.size(); i++) {
        sent.add(untimed.multiAsync(create(paths.get(i), plan.changes().get(i).after())));
      }
    }
    sent.add(untimed.multiAsync(orders(at)));
    return Futures.all(sent).thenAccept(done -> announcedZxid = done.get(done.size() - 1).zxid());
  }

  private List<Op> orders(Position at) {
    List<Op> ops = new ArrayList<>();
    for (String entry : entries(Places.ORDER)) {
      int index = ops.size();
      List<Long> sessions =
          at.listed().stream()
              .filter(it -> isListedAt(it, index))
              .map(ReaderProcess::session)
              .toList();
      byte[] data =
          Order.CODEC.encode(
              new Order(
                  nonce,
                  index,
                  baseOf(index),
                  isStaged(),
                  at.step(),
                  at.round(),
                  new Order.Audience(sessions, at.upTo()),
                  at.starts()));
      ops.add(isAnnounced() ? Op.set(entry, data) : create(entry, data));
    }
    announcedRound = at.round();
    return ops;
  }

  /** A reader that has answered is listed at one value only, so that the orders stay small. */
  private static boolean isListedAt(ReaderProcess it, int index) {
    return it.hasAnswered(QuestionRounds.ROLL_CALL)
        ? it.answers().stream().anyMatch(answer -> answer.via() == index)
        : it.values().contains(index);
  }

  private long baseOf(int index) {
    return Order.versionOf(plan.found().get(plan.changes().get(index).key()));
  }

  /** Returns a value that another client has written since the start. */
  Optional<String> overwritten(Map<String, Znode> znodes) {
    return IntStream.range(0, plan.paths().size())
        .filter(i -> Order.versionOf(znodes.get(plan.paths().get(i))) != baseOf(i))
        .mapToObj(plan.paths()::get)
        .findFirst();
  }

  CompletableFuture<?> awaitApproval(int stage) {
    return untimed.multiAsync(
        entries(Places.GATE + stage).stream().map(gate -> create(gate, null)).toList());
  }

  /** Writes an entry that ends with the rollout. A failure does not matter. */
  void show(String entry, byte[] data) {
    Op write = entries.contains(entry) ? Op.set(entry, data) : create(entry, data);
    var unused = untimed.multiAsync(write);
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
  CompletableFuture<Optional<Release>> store(
      Position at, List<ReaderProcess> canaries, List<String> withoutEvidence) {
    if (!isAnnounced()) {
      return draft.store(List.of(), withoutEvidence);
    }
    List<Op> ops = orders(at);
    if (isStaged()) {
      // The stored values replace the candidates at once.
      entries("").forEach(data -> ops.add(Op.delete(data)));
      canaries.stream()
          .flatMap(it -> it.reports().stream())
          .limit(GUARDS_MAX)
          .forEach(report -> ops.add(Op.check(report, WriteOp.ANY_VERSION)));
    }
    CompletableFuture<Optional<Release>> sent = draft.store(ops, withoutEvidence);
    return Futures.recover(OutcomeUnknownException.class, sent, () -> settle(sent));
  }

  /** Makes sure that an unanswered transaction cannot succeed later, and looks it up. */
  CompletableFuture<Optional<Release>> settle(CompletableFuture<Optional<Release>> unknown) {
    String order = entries(Places.ORDER).get(0);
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
        IntStream.range(0, plan.paths().size()).mapToObj(this::releasesWith).toList();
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
  private CompletableFuture<List<Release>> releasesWith(int index) {
    ValueChange change = plan.changes().get(index);
    ReleaseHistory value = new ReleaseHistory(client, plan.paths().get(index));
    return value
        .list()
        .thenCompose(
            all ->
                Futures.all(
                    all.stream()
                        .filter(it -> it.zxid() > announcedZxid && it.keys().contains(""))
                        .map(
                            it ->
                                value
                                    .valueAt("", it.number())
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
        it.isForced(),
        it.isRollback(),
        it.withoutEvidence());
  }

  private <T> CompletableFuture<T> retrying(long session, Supplier<CompletableFuture<T>> write) {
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
            isTemporary.and(any -> client.sessionId() == session)),
        Retries.whileInSession(client),
        write);
  }

  /** Deletes the entries one by one, because some can be missing. Never fails. */
  CompletableFuture<?> withdraw() {
    long session = client.sessionId();
    List<String> all = new ArrayList<>(entries);
    all.sort(Comparator.comparing(entry -> !entry.endsWith(Places.ORDER)));
    return Futures.all(
        all.stream()
            .map(
                entry ->
                    retrying(session, () -> untimed.multiAsync(Op.delete(entry)))
                        .handle((done, failure) -> true))
            .toList());
  }
}
