package io.quorate.recipes.config.internal.writer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Mark;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.internal.protocol.Fleet;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Places;
import io.quorate.recipes.config.internal.protocol.ReaderReport;
import io.quorate.recipes.config.internal.protocol.RoundAnswer;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import io.quorate.recipes.config.internal.writer.RolloutMachine.Position;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.follow.SubtreeFollower;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Reports.Filed;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a {@link RolloutMachine} what happens, and performs the action of each phase that it
 * enters. Confined to its executor.
 */
public final class RolloutDriver implements SubtreeFollower.Owner {
  private static final Duration PROGRESS_PAUSE = Duration.ofMillis(250);

  /** The silent readers of one identity can take this fraction of a limited heap. */
  private static final int SHARES = 8;

  private final QuorateClient client;
  private final RolloutMachine machine;
  private final Proposal proposal;
  private final Function<RolloutStatus, CompletableFuture<?>> check;
  private final Function<Mark, CompletableFuture<?>> restart;
  private final Consumer<RolloutStatus> listener;
  private final Executor executor;
  private final SubtreeFollower follower;
  private final long session;
  private final CompletableFuture<RolloutStatus> result = new CompletableFuture<>();

  /** The changed values by each path at which their readers can report. All paths are absolute. */
  private final SortedMap<String, List<String>> subjects = new TreeMap<>();

  /** The identities that may read each subject, as far as this client can see its ACL. */
  private final Map<String, List<Identity>> audiences = new ConcurrentHashMap<>();

  /** The values and the subjects of reports whose texts can appear in the progress. */
  private final Set<String> quoted = new TreeSet<>();

  /** The subjects whose reports this client may not read. */
  private final Set<String> hidden = new TreeSet<>();

  /** The readers of the changed values, by the path of their report. */
  private final Map<String, ReaderProcess> readers = new TreeMap<>();

  /** The groups of all visible readers by their host, as of the beginning of this phase. */
  private volatile Map<String, Set<ReaderGroup>> hosts = Map.of();

  /** The reports whose readers have stopped in order. */
  private final Set<String> stoppedCleanly = new HashSet<>();

  /** The changed values and all their candidates. */
  private final Map<String, Znode> znodes = new HashMap<>();

  /**
   * The subject of the progress. It is the lowest path above all values, or the first value if this
   * client may not write that path.
   */
  private String home;

  /** The heap for the reports without an answer, by their author. Confined to the I/O thread. */
  private final Map<String, Long> silentBytes = new HashMap<>();

  /** The authors whose reports did not fit. */
  private final Set<String> tooMany = new ConcurrentSkipListSet<>();

  private Position at;

  /**
   * Whether the driver has finished the writes of this phase, and has seen them in its follower.
   */
  private boolean isWatching;

  private boolean isAborted;
  private long seenZxid;
  private Subscription losses = () -> {};
  private Subscription timer = () -> {};
  private CompletableFuture<?> checking = completedFuture(true);

  private @Nullable Throwable thrown;
  private @Nullable RolloutStatus told;
  private @Nullable Subscription progressPause;
  private volatile Optional<Release> release = Optional.empty();

  /**
   * @param check the writer's own check at the end of a stage
   * @param restart restarts a process
   */
  public RolloutDriver(
      QuorateClient client,
      Proposal proposal,
      Function<RolloutStatus, CompletableFuture<?>> check,
      Function<Mark, CompletableFuture<?>> restart,
      Consumer<RolloutStatus> listener) {
    this.client = client;
    this.machine = new RolloutMachine(proposal.options, proposal.changes);
    this.restart = restart;
    this.proposal = proposal;
    this.check = check;
    this.listener = listener;
    this.executor = client.spi().newSerialExecutor("rollout " + proposal.id);
    this.session = client.sessionId();
    this.at = machine.position();
    List<String> followed = new ArrayList<>();
    for (String path : proposal.plan.paths()) {
      String value = proposal.places.absolute(path);
      quoted.add(value);
      proposal
          .places
          .upwards(path)
          .forEach(
              subject -> subjects.computeIfAbsent(subject, any -> new ArrayList<>()).add(value));
      if (proposal.isStaged()) {
        followed.add(path);
      }
    }
    for (String subject : subjects.keySet()) {
      followed.add(Topics.READERS.folder(subject));
      if (quoted.contains(subject) && quoted.size() <= Proposal.VALUES_MAX) {
        followed.add(Topics.CANDIDATES.folder(subject));
      }
    }
    this.home =
        subjects.entrySet().stream()
            .filter(it -> it.getValue().size() == quoted.size())
            .map(Map.Entry::getKey)
            .reduce(ZnodePath.ROOT, (above, below) -> below);
    this.follower = new SubtreeFollower(client, followed, executor, this);
  }

  /** Any thread. */
  public CompletableFuture<RolloutStatus> run(CompletableFuture<?> aborted) {
    executor.execute(
        () -> {
          losses = client.onSessionLost(loss -> executor.execute(this::advance));
          if (subjects.isEmpty()) {
            unchanged();
          } else {
            perform();
          }
          advance();
        });
    var unused =
        aborted.thenRunAsync(
            () -> {
              isAborted = true;
              advance();
            },
            executor);
    return result;
  }

  /** Any thread. */
  public Optional<Release> release() {
    return release;
  }

  // ---- events

  @Override
  public void changed(long zxid, Map<String, Znode> all, List<ZnodeChange> changes) {
    seenZxid = zxid;
    for (ZnodeChange change : changes) {
      if (Topics.READERS.has(change.path())) {
        readers.compute(change.path(), (path, old) -> readerOf(path, change.now()));
      } else {
        znodes.compute(change.path(), (path, old) -> change.now());
      }
    }
    advance();
  }

  @Override
  public void heard(ZnodeEvent event) {
    Znode znode = event.znode();
    if (znode != null
        && event.type() == ZnodeEvent.Type.DATA_CHANGED
        && Topics.READERS.has(event.path())
        && Arrays.equals(Reports.dataOf(znode), new byte[0])) {
      executor.execute(
          () ->
              stoppedCleanly.addAll(
                  readers.containsKey(event.path()) ? Set.of(event.path()) : Set.of()));
    }
  }

  private @Nullable ReaderProcess readerOf(String path, @Nullable Znode znode) {
    Filed<ReaderReport> filed = ReaderReport.ALL.decode(path, znode).orElse(null);
    if (filed == null) {
      return null;
    }
    ReaderReport report = filed.value();
    String subject = filed.subject();

    List<String> values =
        subjects.getOrDefault(subject, List.of()).stream()
            .filter(it -> report.follows(subject, it))
            .toList();
    if (values.isEmpty()) {
      return null;
    }
    String proof = Order.proof(proposal.nonce, filed.session());
    List<RoundAnswer> proven =
        report.answers().stream()
            .filter(it -> it.proof().equals(proof))
            .limit(1)
            .map(it -> it.map(this::withPath))
            .toList();
    boolean isUnreadable = !filed.problem().isEmpty();
    boolean isTrusted =
        !proven.isEmpty()
            || (isUnreadable && hasProof(Objects.requireNonNull(znode)))
            || values.stream().anyMatch(it -> isOpen(subject, it) || mayRead(filed.author(), it));
    if (!proven.isEmpty() || (isUnreadable && isTrusted)) {
      quoted.add(subject);
    }
    ReaderStatus.State state = report.condition().toState();
    return new ReaderProcess(
        filed.session(),
        Texts.name(filed.signed(report.name())),
        groupOf(filed),
        report.host(),
        report.labels(),
        List.of(path),
        values.stream()
            .map(it -> proposal.plan.paths().indexOf(proposal.places.relative(it)))
            .toList(),
        proven,
        isTrusted,
        state != ReaderStatus.State.PENDING && state != ReaderStatus.State.NEEDS_RESTART,
        filed.problem());
  }

  /** Returns whether a report contains an answer to this rollout, without decoding it. */
  private boolean hasProof(Znode report) {
    byte[] data = report.data();
    return data != null
        && new String(data, ISO_8859_1)
            .contains(Order.proof(proposal.nonce, report.stat().ephemeralOwner()));
  }

  private static ReaderGroup groupOf(Filed<ReaderReport> filed) {
    return new ReaderGroup(filed.value().application(), ReaderReport.identityOf(filed.author()));
  }

  /** A report names a value by its index. */
  private Key withPath(Key key) {
    List<String> paths = proposal.plan.paths();
    int index = key.path().matches("\\d{1,3}") ? Integer.parseInt(key.path()) : paths.size();
    return index < paths.size() ? new Key(paths.get(index), key.field()) : new Key("", key.name());
  }

  /** Returns whether each client that may read a subject can certainly read another path. */
  private boolean isOpen(String subject, String path) {
    List<Identity> outer = audiences.get(subject);
    List<Identity> inner = audiences.get(path);
    return subject.equals(path)
        || (inner != null
            && (inner.contains(Identity.ANYONE) || (outer != null && inner.containsAll(outer))));
  }

  private boolean mayRead(String author, String path) {
    return audiences.getOrDefault(path, List.of()).stream()
        .anyMatch(it -> it.text().equals(author));
  }

  /**
   * Limits the reports of each identity if a server runs this rollout for an HTTP client. Otherwise
   * a neighbour that may only read a folder above the values could use up the heap of the writer.
   */
  @Override
  public boolean keeps(String path, @Nullable Znode was, Znode now) {
    byte[] data = now.data();
    if (data == null || !Topics.READERS.has(path)) {
      return true;
    }
    String author = Attachments.Signed.readAuthor(ByteBuffer.wrap(data));
    long bytes =
        silentBytes.getOrDefault(author, 0L)
            + SubtreeFollower.Usage.of(path, now)
            - SubtreeFollower.Usage.of(path, was);
    if (bytes <= SubtreeFollower.Usage.of(client).bytesMax() / SHARES) {
      silentBytes.put(author, bytes);
      return true;
    }
    tooMany.add(author);
    return hasProof(now);
  }

  @Override
  public void refused(String path, @Nullable QuorateException refusal) {
    if (refusal instanceof NoAuthException && Topics.READERS.has(path)) {
      hidden.add(Attachments.subjectOf(path));
    }
  }

  @Override
  public boolean acceptsUnreadableRoots() {
    return true;
  }

  /** Each event ends here. */
  private void advance() {
    if (at.phase() == Phase.ENDED) {
      return;
    }
    if (!hasMoved() && at.phase() != Phase.STORING) {
      look();
    }
    if (hasMoved()) {
      at = machine.position();
      isWatching = false;
      timer.close();
      checking.cancel(false);
      perform();
      advance();
    } else if (isWatching && progressPause == null) {
      progressPause = after(PROGRESS_PAUSE, this::tell);
    }
  }

  private boolean hasMoved() {
    return machine.move() != at.move();
  }

  private void look() {
    if (session == 0 || client.sessionId() != session) {
      machine.giveUp("the writer lost its session");
    } else if (at.phase() != Phase.WITHDRAWING && (isAborted || (isWatching && isWithdrawn()))) {
      machine.fail("the rollout was aborted");
    } else if (isWatching) {
      conflict().ifPresentOrElse(machine::fail, this::showProcesses);
    }
  }

  private boolean isWithdrawn() {
    return proposal.isAnnounced() && !(owns(Places.ORDER) && (machine.isStored() || owns("")));
  }

  private boolean owns(String suffix) {
    return proposal.entries(suffix).stream()
        .map(znodes::get)
        .allMatch(it -> it != null && it.stat().ephemeralOwner() == session);
  }

  private Optional<String> conflict() {
    if (!proposal.isStaged() || machine.isStored() || at.phase() == Phase.WITHDRAWING) {
      return Optional.empty();
    }
    return proposal
        .overwritten(znodes)
        .map(path -> "another writer has changed " + path)
        .or(() -> oldestStagedRollout().filter(id -> !id.equals(proposal.id)).map(Texts::busy));
  }

  private Optional<String> oldestStagedRollout() {
    return znodes.entrySet().stream()
        .filter(it -> Topics.CANDIDATES.has(it.getKey()) && it.getKey().endsWith(Places.ORDER))
        .filter(it -> mayBeStaged(it.getKey(), it.getValue()))
        .min(Comparator.comparingLong(it -> it.getValue().stat().czxid()))
        .map(it -> Places.idOf(it.getKey()));
  }

  /** Two rollouts must not try the same value, so an unreadable order counts as one in stages. */
  private static boolean mayBeStaged(String path, Znode order) {
    try {
      return Attachments.isEntry(path) && Order.CODEC.decode(path, Reports.dataOf(order)).staged();
    } catch (UnreadableRecordException e) {
      return true;
    }
  }

  private void showProcesses() {
    if (at.phase() == Phase.PREPARING && !hidden.isEmpty()) {
      machine.note("Unchecked: this client may not see the readers of " + Texts.list(hidden) + ".");
    }
    if (at.phase() == Phase.PREPARING && !tooMany.isEmpty()) {
      machine.note(
          "Unchecked: this server cannot wait for all readers of "
              + Texts.list(tooMany)
              + ". The command line has no such limit.");
    }
    Map<Long, ReaderProcess> processes = new TreeMap<>();
    readers.values().forEach(it -> processes.merge(it.session(), it, ReaderProcess::and));

    machine.see(
        new RolloutMachine.Readers(
            processes.values(), stoppedCleanly, hosts, client.spi().nanoTime()));
    stoppedCleanly.retainAll(readers.keySet());
    if (at.phase() == Phase.WAITING
        && !hasMoved()
        && proposal.entries(Places.GATE + at.stage()).stream().noneMatch(znodes::containsKey)) {
      machine.approved();
    }
  }

  // ---- actions

  private void perform() {
    switch (at.phase()) {
      case PREPARING ->
          watchAfter(() -> chooseHome().thenComposeAsync(done -> prepare(), executor));
      case CALLING, ASKING_FIRST, APPLYING, OBSERVING -> watchAfter(() -> proposal.announce(at));
      // These phases end with a restart, or meet the process that a later one replaces.
      case ASKING, CONFIRMING, RESTARTING ->
          watchAfter(() -> CompletableFuture.allOf(proposal.announce(at), findHosts()));
      // After an abort there are no orders, but the restarts must still happen.
      case WITHDRAWING -> watchAfter(() -> proposal.announce(at).handle((done, failure) -> true));
      case SETTLING ->
          watchAfter(() -> readers.isEmpty() ? completedFuture(true) : proposal.announce(at));
      case WAITING -> watchAfter(() -> proposal.awaitApproval(at.stage()));
      case CHECKING -> {
        watch();
        try {
          checking = Objects.requireNonNull(check.apply(status()), "it returned no future");
        } catch (RuntimeException | Error e) {
          checking = CompletableFuture.failedFuture(e);
        }
        then(
            checking,
            done -> machine.checked(),
            failure -> machine.fail("the check failed (" + Texts.reason(Texts.of(failure)) + ")"));
      }
      case STORING -> {
        then(
            Futures.call(() -> proposal.store(at, machine.canaries(), machine.withoutEvidence())),
            this::onStored,
            this::onFailure);
        tell();
      }
      case ENDED -> finish();
    }
  }

  /** A reader can report the host of a neighbour that reads none of the changed values. */
  private CompletableFuture<?> findHosts() {
    if (proposal.options.restartable() == null) {
      return completedFuture(true);
    }
    return RemoteTree.read(
            client,
            path -> true,
            executor,
            tree ->
                // A folder that this client may not read hides those below it.
                Stream.concat(Stream.of(ZnodePath.ROOT), subjects.keySet().stream())
                    .flatMap(it -> ReaderReport.ALL.readBelow(tree, it).stream())
                    .collect(
                        groupingBy(
                            it -> Restarts.hostKey(it.value().host()),
                            mapping(RolloutDriver::groupOf, toSet()))))
        .thenAccept(found -> hosts = found);
  }

  private CompletableFuture<?> chooseHome() {
    String first = proposal.places.absolute(proposal.plan.paths().get(0));
    return home.equals(first)
        ? completedFuture(true)
        : proposal
            .mayShow(Topics.ROLLOUTS.entry(home, proposal.id))
            .thenAcceptAsync(may -> home = may ? home : first, executor);
  }

  private CompletableFuture<?> prepare() {
    QuorateClient outside = client.spi().withoutNamespace();
    List<CompletableFuture<Boolean>> reads =
        subjects.keySet().stream()
            .filter(subject -> proposal.plan.paths().size() <= Proposal.VALUES_MAX)
            .map(
                it ->
                    audienceOf(outside, it)
                        .thenAccept(all -> audiences.put(it, all))
                        .handle((done, failure) -> true))
            .toList();
    return Futures.all(reads)
        .thenRunAsync(
            () -> {
              if (at.phase() == Phase.PREPARING) {
                follower.start(0);
              }
            },
            executor);
  }

  /** A missing znode has the permissions of its parent. */
  private static CompletableFuture<List<Identity>> audienceOf(QuorateClient client, String path) {
    return Futures.recover(
        NoNodeException.class,
        client
            .getAclAsync(path)
            .thenApply(
                found ->
                    found.acl().stream()
                        .filter(it -> it.allows(Acl.READ))
                        .map(Acl::identity)
                        .toList()),
        () -> audienceOf(client, ZnodePath.parent(path)));
  }

  private void watchAfter(Supplier<CompletableFuture<?>> action) {
    then(
        Futures.call(() -> action.get().thenCompose(done -> follower.catchUp())),
        shown -> watch(),
        this::onFailure);
  }

  private void watch() {
    isWatching = true;
    tell();
    startTimer(seenZxid);
    machine.takeRestarts().forEach(this::runCommand);
  }

  /** The order exists by now, so that the next start of the process finds it. */
  private void runCommand(ReaderProcess target) {
    CompletableFuture<?> command =
        Futures.call(() -> restart.apply(machine.markOf(target)).thenApply(done -> true));
    boolean isWithdrawal = at.phase() == Phase.WITHDRAWING;
    Futures.then(
        command,
        executor,
        done -> {
          if (isWithdrawal) {
            machine.restarted(target);
            advance();
          }
        },
        failure -> {
          if (at.phase() == (isWithdrawal ? Phase.WITHDRAWING : Phase.RESTARTING)) {
            machine.restartFailed(target, Texts.reason(Texts.of(failure)));
            advance();
          }
        });
  }

  private void startTimer(long sinceZxid) {
    QuorateClient untimed = client.spi().withoutRequestTimeout();
    CompletableFuture<Void> due = new CompletableFuture<>();
    machine.timeout().ifPresent(time -> timer = after(time, () -> due.complete(null)));
    // A driver that was paused or cut off must not take unread answers for silence.
    then(
        due.thenCompose(over -> untimed.syncAsync())
            .thenCompose(
                synced -> untimed.multiAsync(Op.exists(Topics.ROLLOUTS.entry(home, proposal.id))))
            .thenCompose(read -> follower.catchUp().thenApply(shown -> read.zxid())),
        zxid -> {
          // Nobody can answer during an election. The upper half of a zxid is the leader's epoch.
          if ((zxid >>> 32) > (sinceZxid >>> 32)
              && at.phase() != Phase.OBSERVING
              && at.phase() != Phase.CHECKING) {
            startTimer(zxid);
          } else {
            machine.timedOut();
          }
        },
        this::onFailure);
  }

  private void onStored(Optional<Release> stored) {
    release = stored;
    stored.map(Release::number).ifPresentOrElse(machine::stored, this::unchanged);
  }

  private void unchanged() {
    machine.end(Outcome.UNCHANGED, "No value differs. Nothing was changed.");
  }

  private void onFailure(Throwable failure) {
    String missing = failure instanceof NoNodeException absent ? absent.path() : "";
    if (at.phase() == Phase.STORING && failure instanceof OutcomeUnknownException) {
      machine.end(
          Outcome.UNKNOWN,
          "No server has told whether the release was stored. Look at the history before you repeat"
              + " it.");
    } else if (Futures.isSessionEnd(failure) || client.sessionId() != session) {
      machine.giveUp("the writer lost its session");
    } else if (at.phase() == Phase.WITHDRAWING) {
      machine.giveUp(Texts.of(failure));
    } else if (at.phase() == Phase.STORING && Topics.READERS.has(missing)) {
      machine.canaryLeftBeforeCommit();
    } else if (Attachments.contains(missing)) {
      machine.fail("the rollout was aborted");
    } else if (machine.isStored() && proposal.options.mode() == Mode.FORCED) {
      machine.end(
          Outcome.RELEASED, "Unchecked: the processes could not be asked for their results.");
    } else {
      // Before the first stage, the caller gets the exception of a plain write.
      thrown = at.stage() == 0 && !machine.isStored() ? failure : null;
      machine.fail(Texts.of(failure));
    }
  }

  private void finish() {
    losses.close();
    follower.close();
    RolloutStatus last = status();
    tell();
    // After a lost session, a late write can have created entries in the next one.
    CompletableFuture<?> sent = proposal.withdraw();
    CompletableFuture<?> withdrawn = client.sessionId() == session ? sent : completedFuture(true);
    Throwable failure = thrown;
    var unused =
        withdrawn.thenApply(
            done ->
                failure == null ? result.complete(last) : result.completeExceptionally(failure));
  }

  /** Ignores a result that comes after its phase. */
  private <T> void then(
      CompletableFuture<T> action, Consumer<? super T> onValue, Consumer<Throwable> onFailure) {
    int move = at.move();
    Consumer<Runnable> inPhase =
        reaction -> {
          if (at.move() == move) {
            reaction.run();
            advance();
          }
        };
    Futures.then(
        action,
        executor,
        value -> inPhase.accept(() -> onValue.accept(value)),
        failure -> inPhase.accept(() -> onFailure.accept(failure)));
  }

  private Subscription after(Duration delay, Runnable task) {
    return client.spi().schedule(delay, () -> executor.execute(task));
  }

  // ---- progress

  private RolloutStatus status() {
    return machine.status(proposal.id, proposal.message);
  }

  private void tell() {
    Optional.ofNullable(progressPause).ifPresent(Subscription::close);
    progressPause = null;
    RolloutStatus now = status();
    // Nobody may hear of a wait before its gates exist.
    if (now.equals(told) || (now.phase() == Phase.WAITING && !isWatching)) {
      return;
    }
    told = now;
    if (thrown == null) {
      listener.accept(now);
    }
    if (proposal.isAnnounced() && client.sessionId() == session) {
      proposal.show(
          Topics.ROLLOUTS.entry(home, proposal.id),
          Fleet.progressOf(now, proposal.places, quoted.stream().allMatch(it -> isOpen(home, it))));
    }
  }
}
