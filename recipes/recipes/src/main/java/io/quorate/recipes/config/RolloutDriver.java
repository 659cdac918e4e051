package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.config.RolloutMachine.Mode;
import io.quorate.recipes.config.RolloutMachine.Position;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.internal.CandidateRelease;
import io.quorate.recipes.config.internal.Disclosure;
import io.quorate.recipes.config.internal.Fleet;
import io.quorate.recipes.config.internal.Instruction;
import io.quorate.recipes.config.internal.ReaderProcess;
import io.quorate.recipes.config.internal.ReaderReport;
import io.quorate.recipes.config.internal.RolloutTexts;
import io.quorate.recipes.config.internal.RolloutZnodes;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.SubtreeFollower;
import io.quorate.recipes.internal.report.Reports.Filed;
import io.quorate.recipes.internal.report.Topics;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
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
import org.jspecify.annotations.Nullable;

/**
 * Tells a {@link RolloutMachine} what happens, and performs the action of each phase that it
 * enters. Confined to its executor.
 */
final class RolloutDriver implements SubtreeFollower.Owner {
  private static final Duration PROGRESS_PAUSE = Duration.ofMillis(250);

  /** The silent readers of one identity can take this fraction of a limited heap. */
  private static final int SHARES = 8;

  private final QuorateClient client;
  private final RolloutMachine machine;
  private final Proposal proposal;
  private final Function<RolloutStatus, CompletableFuture<?>> check;
  private final Consumer<RolloutStatus> listener;
  private final Executor executor;
  private final SubtreeFollower follower;
  private final long session;
  private final CompletableFuture<RolloutStatus> result = new CompletableFuture<>();

  /** The changed values by each path at which their readers can report. All paths are absolute. */
  private final SortedMap<String, List<String>> subjects = new TreeMap<>();

  /** Compared ACLs: a client that may read the first path of a pair may also read the second. */
  private final Set<List<String>> open = ConcurrentHashMap.newKeySet();

  /** The values and the subjects of reports whose texts can appear in the progress. */
  private final Set<String> quoted = new TreeSet<>();

  /** The subjects whose reports this client may not read. */
  private final Set<String> hidden = new TreeSet<>();

  /** The changed values for which no reader has appeared. */
  private final Set<String> unread = new TreeSet<>();

  /** By the path of the report. */
  private final Map<String, ReaderProcess> readers = new TreeMap<>();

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

  RolloutDriver(
      QuorateClient client,
      RolloutMachine machine,
      Proposal proposal,
      Function<RolloutStatus, CompletableFuture<?>> check,
      Consumer<RolloutStatus> listener) {
    this.client = client;
    this.machine = machine;
    this.proposal = proposal;
    this.check = check;
    this.listener = listener;
    this.executor = client.spi().newSerialExecutor("rollout " + proposal.id);
    this.session = client.sessionId();
    this.at = machine.position();
    List<String> followed = new ArrayList<>();
    for (String path : proposal.plan.paths()) {
      String value = proposal.places.absolute(path);
      unread.add(value);
      quoted.add(value);
      proposal
          .places
          .upwards(path)
          .forEach(
              subject -> subjects.computeIfAbsent(subject, any -> new ArrayList<>()).add(value));
      if (proposal.mode == Mode.STAGED) {
        followed.add(path);
      }
    }
    for (String subject : subjects.keySet()) {
      followed.add(Topics.READERS.folder(subject));
      if (unread.contains(subject) && unread.size() <= Proposal.VALUES_MAX) {
        followed.add(Topics.CANDIDATES.folder(subject));
      }
    }
    this.home =
        subjects.entrySet().stream()
            .filter(it -> it.getValue().size() == unread.size())
            .map(Map.Entry::getKey)
            .reduce(ZnodePath.ROOT, (above, below) -> below);
    this.follower = new SubtreeFollower(client, followed, executor, this);
  }

  /** Any thread. */
  CompletableFuture<RolloutStatus> run(CompletableFuture<?> aborted) {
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
  Optional<Release> release() {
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

  private @Nullable ReaderProcess readerOf(String path, @Nullable Znode znode) {
    Filed<ReaderReport> filed = ReaderReport.ALL.decode(path, znode).orElse(null);
    if (filed == null) {
      return null;
    }
    ReaderReport report = filed.value();
    String subject = filed.subject();
    if (subjects.getOrDefault(subject, List.of()).stream()
        .noneMatch(it -> report.follows(subject, it))) {
      return null;
    }
    unread.removeIf(value -> report.follows(subject, value));
    long owner = filed.session();
    String proof = Instruction.proof(proposal.nonce, owner);
    List<ReaderReport.Answer> proven =
        report.answers().stream().filter(it -> it.proof().equals(proof)).limit(1).toList();
    if (proven.stream().anyMatch(it -> it.verdict().rejects() || !it.failure().isEmpty())) {
      quoted.add(subject);
    }
    return new ReaderProcess(
        owner,
        RolloutTexts.name(filed.signed(report.name())),
        report.application(),
        report.labels(),
        List.of(path),
        proven,
        !proven.isEmpty()
            || subjects.getOrDefault(subject, List.of()).stream()
                .anyMatch(
                    it -> report.follows(subject, it) && open.contains(List.of(subject, it))));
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
    return new String(data, ISO_8859_1)
        .contains(Instruction.proof(proposal.nonce, now.stat().ephemeralOwner()));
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
    boolean isWriting = at.phase() == Phase.STORING || at.phase() == Phase.UNDOING;
    if (!hasMoved() && !isWriting) {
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
    return machine.position().move() != at.move();
  }

  private void look() {
    if (session == 0 || client.sessionId() != session) {
      machine.giveUp("the writer lost its session");
    } else if (isAborted || (isWatching && isWithdrawn())) {
      machine.fail("the rollout was aborted");
    } else if (isWatching) {
      conflict().ifPresentOrElse(machine::giveUp, this::showProcesses);
    }
  }

  private boolean isWithdrawn() {
    return proposal.isAnnounced() && !(owns(RolloutZnodes.ORDER) && (at.isStored() || owns("")));
  }

  private boolean owns(String suffix) {
    return proposal.entries(suffix).stream()
        .map(znodes::get)
        .allMatch(it -> it != null && it.stat().ephemeralOwner() == session);
  }

  private Optional<String> conflict() {
    if (proposal.mode != Mode.STAGED) {
      return Optional.empty();
    }
    return proposal
        .overwritten(znodes, at.isStored())
        .map(path -> "another writer has changed " + path)
        .or(
            () ->
                CandidateRelease.allIn(znodes, Set.of(), proposal.places).values().stream()
                    .filter(it -> it.order().staged())
                    .min(Comparator.comparingLong(CandidateRelease::createdZxid))
                    .filter(oldest -> !oldest.id().equals(proposal.id))
                    .map(oldest -> RolloutTexts.busy(oldest.id())));
  }

  private void showProcesses() {
    if (at.phase() == Phase.PREPARING) {
      if (!hidden.isEmpty()) {
        machine.note(
            "Unchecked: this client may not see the readers of " + RolloutTexts.list(hidden) + ".");
      }
      if (!tooMany.isEmpty()) {
        machine.note(
            "Unchecked: this server cannot wait for all readers of "
                + RolloutTexts.list(tooMany)
                + ". The command line has no such limit.");
      }
      Set<String> unused = new TreeSet<>(unreadPaths());
      pathsTo("delete").forEach(unused::remove);
      if (!readers.isEmpty() && !unused.isEmpty()) {
        machine.note("Not proven: no running process reads " + RolloutTexts.list(unused) + ".");
      }
    }
    // A process can begin to read a value while it checks the release, because of a new import.
    if (at.phase() == Phase.ASKING) {
      machine.renames(unreadNewNames());
    }
    Map<Long, ReaderProcess> processes = new TreeMap<>();
    readers.values().forEach(it -> processes.merge(it.session(), it, ReaderProcess::and));
    machine.see(processes.values(), client.spi().nanoTime());
    if (machine.position().phase() == Phase.WAITING
        && !hasMoved()
        && proposal.entries(RolloutZnodes.GATE + at.stage()).stream()
            .noneMatch(znodes::containsKey)) {
      machine.approved();
    }
  }

  // ---- actions

  private void perform() {
    switch (at.phase()) {
      case PREPARING ->
          watchAfter(() -> chooseHome().thenComposeAsync(done -> prepare(), executor));
      case ASKING, APPLYING, CONFIRMING, OBSERVING ->
          watchAfter(
              () ->
                  at.isStored() && machine.chosen().isEmpty()
                      ? completedFuture(true)
                      : proposal.announce(at, machine.chosen()));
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
            failure ->
                machine.fail(
                    "the check failed (" + RolloutTexts.reason(RolloutTexts.of(failure)) + ")"));
      }
      case STORING -> {
        then(
            Futures.call(() -> proposal.store(at, machine.chosen())),
            this::onStored,
            this::onFailure);
        tell();
      }
      case UNDOING -> {
        then(
            proposal.undo(release.orElseThrow().number()),
            done -> machine.undone(),
            failure -> machine.giveUp("the undo failed (" + RolloutTexts.of(failure) + ")"));
        tell();
      }
      case ENDED -> finish();
    }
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
    Set<List<String>> pairs = new LinkedHashSet<>();
    if (proposal.plan.paths().size() <= Proposal.VALUES_MAX) {
      subjects.forEach(
          (subject, values) -> {
            pairs.add(List.of(home, subject));
            if (proposal.mode == Mode.STAGED) {
              values.forEach(value -> pairs.add(List.of(subject, value)));
            }
          });
    }
    List<CompletableFuture<Boolean>> reads =
        pairs.stream()
            .map(
                it ->
                    Disclosure.isOpen(client, it.get(0), List.of(it.get(1)))
                        .thenApply(is -> is && open.add(it)))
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
    } else if (Attachments.contains(missing)) {
      machine.fail(
          Topics.READERS.has(missing) ? "a chosen process has stopped" : "the rollout was aborted");
    } else if (at.isStored() && proposal.mode == Mode.FORCED) {
      machine.end(
          Outcome.RELEASED, "Unchecked: the processes could not be asked for their results.");
    } else {
      // Before the first stage, the caller gets the exception of a plain write.
      thrown = at.stage() == 0 && !at.isStored() ? failure : null;
      machine.fail(RolloutTexts.of(failure));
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

  private List<String> unreadPaths() {
    return unread.stream().map(proposal.places::relative).toList();
  }

  private List<String> unreadNewNames() {
    Set<String> unused = new TreeSet<>(unreadPaths());
    return hidden.isEmpty() && !unused.containsAll(pathsTo("delete"))
        ? pathsTo("create").stream().filter(unused::contains).toList()
        : List.of();
  }

  /** Returns the paths with one {@link ValueChange#kind} of change. */
  private List<String> pathsTo(String kind) {
    return proposal.plan.changes().stream()
        .filter(it -> it.kind().equals(kind))
        .map(it -> proposal.draft.releases().pathOf(it.key()))
        .toList();
  }

  private RolloutStatus status() {
    return machine.status(
        proposal.id, proposal.draft.message(), proposal.plan.paths(), unreadPaths());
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
          Fleet.progressOf(
              now,
              proposal.places,
              quoted.stream().allMatch(it -> open.contains(List.of(home, it)))));
    }
  }
}
