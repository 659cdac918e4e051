package io.quorate.recipes.traps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ConnectionState;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoNodeException;
import io.quorate.client.OpenListeners;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.ZnodeEvent;
import io.quorate.client.internal.BuilderSpi;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.report.StandbyReports;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.server.faults.FaultProxy;
import io.quorate.server.faults.FaultProxy.Fault;
import io.quorate.server.faults.FaultProxy.Verb;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: every recipe avoids the same common traps. Method: real clients on three real servers,
 * usually behind a {@link FaultProxy}. Another client checks the tree. A recipe lists the traps
 * that do not apply to it in {@link #instead}, with the reasons.
 */
abstract class RecipeContract extends EnsembleFixture {
  private static final Duration SHORT = Duration.ofMillis(200);

  /** Longer than a recipe waits before it checks its own znode. */
  private static final Duration SOON = Duration.ofMillis(50);

  private static final boolean LONG_RUN = Boolean.getBoolean("quorate.long");
  private static final int CYCLES = LONG_RUN ? 10_000 : 60;
  private static final int HERD = LONG_RUN ? 1_000 : 40;
  private static final int HERD_CLIENTS = 10;

  /** Each waiter can list all others, so the whole herd would not queue within one timeout. */
  private static final int HERD_BATCH = 100;

  /** The system property with the comma-separated traps to test. All are tested by default. */
  static final String ONLY = "quorate.traps";

  /** The traps that no recipe tests here, with the reasons. */
  private static final Map<CommonTrap, String> ALWAYS =
      Map.of(
          CommonTrap.C9,
          "Deadlines use the monotonic clock, and the wall clock can only shorten them. See"
              + " `WallClockTest`.",
          CommonTrap.C24,
          "There is no retry policy to choose. One timeout limits each call, which C21 tests.");

  private final List<FaultProxy> proxies = new ArrayList<>();
  private final List<Use> uses = new ArrayList<>();

  /** The recipe's column title in the matrix of traps. */
  abstract String recipe();

  /**
   * Starts to use the recipe.
   *
   * @param heard called whenever the user is notified of a loss or a change
   */
  abstract Use use(QuorateClient client, String path, Runnable heard);

  /**
   * Makes a blocking call of the recipe. Without a server, it must return or throw after the
   * timeout.
   */
  abstract void block(QuorateClient client, String path, Duration timeout)
      throws InterruptedException;

  /** How many znodes of its own a use has while it is in effect. */
  int znodesInEffect() {
    return 1;
  }

  /** The number of znodes that a use leaves behind on purpose. */
  int znodesLeft() {
    return 0;
  }

  /** Whether a second use at the same path waits until the first has ended. */
  abstract boolean exclusive();

  /** The number of writes that a use sends when it takes effect, without waiting for them. */
  int writesInBackground() {
    return 0;
  }

  /** Creates the znodes that a use needs, with a client that suffers no faults. */
  void prepare(QuorateClient client, String path) {}

  /** Creates further znodes that the user in C15 may not access. */
  void shutOut(QuorateClient owner) {}

  /**
   * Explains for each skipped trap why it does not apply or which other test covers it. Adds to
   * {@link #ALWAYS}.
   */
  abstract Map<CommonTrap, String> instead();

  /** Why a trap is not tested here; null if it is. */
  @Nullable String reason(CommonTrap trap) {
    return ALWAYS.getOrDefault(trap, instead().get(trap));
  }

  Stream<CommonTrap> applicable() {
    String only = System.getProperty(ONLY, "");
    return Stream.of(CommonTrap.values())
        .filter(trap -> reason(trap) == null)
        .filter(trap -> only.isEmpty() || List.of(only.split(",")).contains(trap.name()));
  }

  @AfterEach
  void endUses() throws IOException {
    for (FaultProxy proxy : proxies) {
      proxy.heal();
    }
    for (Use use : uses) {
      use.close();
    }
    uses.clear();
    closeClients();
    for (FaultProxy proxy : proxies) {
      proxy.close();
    }
    proxies.clear();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("applicable")
  void stands(CommonTrap trap) throws Exception {
    path = "/" + trap.pathPart() + "/x";
    switch (trap) {
      case C1 -> ackOfAWriteLost();
      case C2 -> ackLostAndSessionEnded();
      case C3 -> ackOfTheEndLost();
      case C4 -> givenUpWithoutServer();
      case C5 -> backWithinTheSession();
      case C6 -> sessionEnded();
      case C7 -> sessionEndedBeforeItWasSent();
      case C8 -> bytesVanish();
      case C10 -> frozen();
      case C11 -> interrupted();
      case C12 -> closedInAllWays();
      case C13 -> ownZnodeDeleted();
      case C14 -> parentsDeleted();
      case C15 -> notPermitted();
      case C16 -> manyCycles();
      case C17 -> oneLeavesAHerd();
      case C17B -> herdIsDisconnected();
      case C18 -> listenersOfOthers();
      case C19 -> listenerThatReenters();
      case C20 -> serverThatIsCutOff();
      case C21 -> noServerAtAll();
      case C23 -> names();
      case C25 -> rollingRestart();
      case C26 -> hundredOnOneClient();
      default -> throw new AssertionError(trap + " has neither a test nor a reason");
    }
  }

  // --- what the tests are made of ---

  private FaultProxy proxy() throws IOException {
    FaultProxy proxy = new FaultProxy(ensemble.connectString(ensemble.followers().get(0)));
    proxies.add(proxy);
    return proxy;
  }

  /** Returns a client whose session expires soon after its connection fails. */
  private QuorateClient mortal(FaultProxy proxy) {
    return kept(
        QuorateClient.builder(proxy.address()).clientName("user").sessionTimeout(SESSION).build());
  }

  /** Returns a client whose session survives the faults of its connection. */
  private QuorateClient withLongSession(FaultProxy proxy) {
    return kept(
        ensemble.client(
            ensemble
                .clock()
                .clientBuilder(proxy.address())
                .clientName("user")
                .sessionTimeout(LONG)));
  }

  private Use begin(QuorateClient client, String where) {
    return begin(client, where, () -> {});
  }

  private Use begin(QuorateClient client, String where, Runnable heard) {
    Use use = use(client, where, heard);
    uses.add(use);
    return use;
  }

  private void inEffect(Use use) {
    await("it to be in effect", use::inEffect);
  }

  /**
   * Returns the path and czxid of each ephemeral znode, or of each leaf if the recipe has no
   * ephemeral znodes.
   */
  private Map<String, Long> znodes(QuorateClient admin, String where) {
    try {
      admin.sync();
      Map<String, Long> found = new TreeMap<>();
      collect(admin, where, found);
      return found;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void collect(QuorateClient admin, String where, Map<String, Long> found)
      throws InterruptedException {
    try {
      ZnodeStat stat = admin.get(where).stat();
      // An alias has the czxid of its request, which sorts before it. It counts if it is left
      // alone.
      boolean isCounted =
          RequestNames.isAlias(ZnodePath.name(where)) && found.containsValue(stat.czxid());
      if (counts(where, stat) && !isCounted) {
        found.put(where, stat.czxid());
      }
      for (String child : admin.children(where).names()) {
        collect(admin, where + "/" + child, found);
      }
    } catch (NoNodeException e) {
      return; // gone meanwhile
    }
  }

  /** Whether that is a znode of a use. */
  boolean counts(String where, ZnodeStat stat) {
    return stat.ephemeralOwner() != 0;
  }

  private void awaitZnodes(QuorateClient admin, String where, int count) {
    try {
      await(count + " of its own", () -> znodes(admin, where).size() == count);
    } catch (IllegalStateException e) {
      throw new AssertionError("expected %d, found %s".formatted(count, znodes(admin, where)), e);
    }
  }

  private static QuorateClient lonely(Duration requestTimeout) {
    return QuorateClient.builder("127.0.0.1:1")
        .clientName("lonely")
        .requestTimeout(requestTimeout)
        .build();
  }

  /** The number of writes that a use needs to take effect, and to end. */
  private record Writes(int begin, int end) {}

  private Writes writesOfAUse(QuorateClient admin) throws Exception {
    FaultProxy proxy = proxy();
    QuorateClient client = withLongSession(proxy);
    String parent = path.substring(0, path.lastIndexOf('/'));
    get(admin.createAsync(parent, null)); // so that it is not among the writes
    prepare(admin, path + "-calm");
    Use use = begin(client, path + "-calm");
    awaitAllWrites(use, client);
    int begin = (int) proxy.writes();
    use.close();
    int all = (int) proxy.writes();
    awaitZnodes(admin, path + "-calm", znodesLeft());
    return new Writes(begin - writesInBackground(), all - begin);
  }

  private void awaitAllWrites(Use use, QuorateClient client) {
    get(use.begun());
    if (writesInBackground() > 0) {
      get(client.syncAsync());
    }
  }

  // --- C1 to C9: acks, sessions, connections ---

  private void ackOfAWriteLost() throws Exception {
    QuorateClient admin = client("admin");
    int writes = writesOfAUse(admin).begin();
    assertThat(writes).isPositive();
    for (int i = 1; i <= writes; i++) {
      for (Verb verb : List.of(Verb.DROP_REPLY, Verb.DROP_REQUEST, Verb.RESET)) {
        String where = path + i + verb;
        prepare(admin, where);
        FaultProxy proxy = proxy();
        QuorateClient client = withLongSession(proxy);
        Fault fault = proxy.on(FaultProxy::isWrite, i, verb);

        Use use = begin(client, where);
        get(use.begun());

        await(verb + " of write " + i, fault::hasHappened);
        inEffect(use);
        assertThat(znodes(admin, where)).hasSize(znodesInEffect());
        use.close();
        awaitZnodes(admin, where, znodesLeft());
      }
    }
  }

  private void ackLostAndSessionEnded() throws Exception {
    QuorateClient admin = client("admin");
    int writes = writesOfAUse(admin).begin();
    for (int i = 1; i <= writes; i++) {
      ackGoneAndSessionEnded(admin, i, Verb.DROP_REPLY);
      ackGoneAndSessionEnded(admin, i, Verb.DELAY_REPLY);
    }
  }

  /** The acknowledgement is either lost, or still in flight when the session ends. */
  private void ackGoneAndSessionEnded(QuorateClient admin, int write, Verb verb)
      throws InterruptedException, IOException {
    String where = path + write + verb;
    prepare(admin, where);
    FaultProxy proxy = proxy();
    QuorateClient client = withLongSession(proxy);
    await("a session", () -> client.state() == ConnectionState.CONNECTED);
    long before = client.sessionId();
    Fault fault = proxy.on(FaultProxy::isWrite, write, verb);
    if (verb == Verb.DROP_REPLY) {
      fault.andRefuse();
    }
    AtomicInteger heard = new AtomicInteger();
    Use use = begin(client, where, heard::incrementAndGet);
    await("the ack to be gone", fault::hasHappened);
    ensemble.expireSession(before);
    fault.release();
    proxy.heal();

    await("a new session", () -> client.sessionId() != before && client.sessionId() != 0);
    await("it to come to an end", () -> use.begun().isDone());
    if (!use.begun().isCompletedExceptionally()) {
      // A late answer may grant something that is already lost. The user must then be told of the
      // loss.
      boolean late = verb == Verb.DELAY_REPLY;
      await("it, or its loss", () -> use.inEffect() || (late && heard.get() > 0));
      if (use.inEffect()) {
        awaitZnodes(admin, where, znodesInEffect());
      }
      assertThat(owners(admin, where)).doesNotContain(before);
    } else {
      assertThatThrownBy(() -> get(use.begun())).isInstanceOf(QuorateException.class);
    }
    use.close();
    await("nothing more of it", () -> znodes(admin, where).size() <= znodesLeft());
  }

  private List<Long> owners(QuorateClient admin, String where) {
    List<Long> owners = new ArrayList<>();
    for (String each : znodes(admin, where).keySet()) {
      get(admin.existsAsync(each)).ifPresent(stat -> owners.add(stat.ephemeralOwner()));
    }
    return owners;
  }

  private void ackOfTheEndLost() throws Exception {
    QuorateClient admin = client("admin");
    Writes writes = writesOfAUse(admin);
    assertThat(writes.end()).isPositive();
    for (int i = 1; i <= writes.end(); i++) {
      String where = path + i;
      prepare(admin, where);
      FaultProxy proxy = proxy();
      QuorateClient client = withLongSession(proxy);
      Use use = begin(client, where);
      awaitAllWrites(use, client);
      Fault fault = proxy.on(FaultProxy::isWrite, i, Verb.DROP_REPLY);

      use.close();

      awaitZnodes(admin, where, znodesLeft());
      await("the lost ack", fault::hasHappened);
    }
  }

  private void givenUpWithoutServer() throws Exception {
    QuorateClient admin = client("admin");
    int writes = writesOfAUse(admin).begin();
    for (int i = 1; i <= writes; i++) {
      givenUp(admin, i, Verb.DROP_REPLY);
      givenUp(admin, i, Verb.BLACKHOLE);
    }
  }

  private void givenUp(QuorateClient admin, int write, Verb verb)
      throws InterruptedException, IOException {
    String where = path + write + verb;
    prepare(admin, where);
    FaultProxy proxy = proxy();
    QuorateClient client =
        kept(
            QuorateClient.builder(proxy.address())
                .clientName("user")
                .sessionTimeout(LONG)
                .requestTimeout(SHORT)
                .build());
    await("a session", () -> client.state() == ConnectionState.CONNECTED);
    Fault fault = proxy.on(FaultProxy::isWrite, write, verb);
    if (verb == Verb.DROP_REPLY) {
      fault.andRefuse();
    }
    Use use = begin(client, where);
    await("the ack to be gone", fault::hasHappened);

    use.close();
    proxy.heal();

    await("a connection", () -> client.state() == ConnectionState.CONNECTED);
    await("nothing more of it", () -> znodes(admin, where).size() <= znodesLeft());
  }

  private void backWithinTheSession() throws Exception {
    QuorateClient admin = client("admin");
    prepare(admin, path);
    FaultProxy proxy = proxy();
    QuorateClient client = withLongSession(proxy);
    AtomicInteger heard = new AtomicInteger();
    Use use = begin(client, path, heard::incrementAndGet);
    get(use.begun());
    inEffect(use);
    Map<String, Long> before = znodes(admin, path);
    int heardBefore = heard.get();

    for (Runnable cut : List.<Runnable>of(proxy::reset, () -> duplicate(proxy, client))) {
      BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
      try (Subscription listening = client.onStateChange(states::add)) {
        assertThat(listening).isNotNull();
        cut.run();
        await("the cut", () -> states.contains(ConnectionState.SUSPENDED));
        await("a connection", () -> client.state() == ConnectionState.CONNECTED);
      }
      get(client.syncAsync());
    }

    inEffect(use);
    assertThat(znodes(admin, path)).isEqualTo(before);
    assertThat(heard).hasValue(heardBefore);
  }

  /** Another connection attaches the session, and the client takes it back. */
  private void duplicate(FaultProxy proxy, QuorateClient client) {
    Fault fault = proxy.on(FaultProxy::isSync, 1, Verb.DUPLICATE_CONNECT);
    get(client.syncAsync());
    assertThat(fault.hasHappened()).isTrue();
  }

  private void sessionEnded() throws Exception {
    prepare(client("admin"), path);
    QuorateClient client = client("user");
    AtomicInteger heard = new AtomicInteger();
    Use use = begin(client, path, heard::incrementAndGet);
    get(use.begun());
    inEffect(use);
    int before = heard.get();
    long session = client.sessionId();

    ensemble.expireSession(client);

    await("the loss", () -> heard.get() > before);
    await("the next session", () -> client.sessionId() != session && client.sessionId() != 0);
    get(client.syncAsync());
    assertThat(heard).hasValue(before + 1);
  }

  private void sessionEndedBeforeItWasSent() throws Exception {
    QuorateClient admin = client("admin");
    prepare(admin, path);
    FaultProxy proxy = proxy();
    QuorateClient client = withLongSession(proxy);
    await("a session", () -> client.state() == ConnectionState.CONNECTED);
    long before = client.sessionId();
    proxy.refuse();
    await("the cut", () -> client.state() != ConnectionState.CONNECTED);
    Use use = begin(client, path);
    ensemble.expireSession(before);

    proxy.heal();

    await("it to come to an end", () -> use.begun().isDone());
    if (use.begun().isCompletedExceptionally()) {
      assertThatThrownBy(() -> get(use.begun())).isInstanceOf(QuorateException.class);
      assertThat(znodes(admin, path).size()).isLessThanOrEqualTo(znodesLeft());
    } else {
      inEffect(use);
      awaitZnodes(admin, path, znodesInEffect());
      assertThat(owners(admin, path)).doesNotContain(before);
    }
  }

  private void bytesVanish() throws Exception {
    QuorateClient admin = client("admin");
    int tries = 1;
    while (!bytesVanish(admin, path + tries)) {
      tries++;
    }
  }

  /** Returns false if the machine stalled and the short session ended before the bytes vanished. */
  private boolean bytesVanish(QuorateClient admin, String where) throws Exception {
    prepare(admin, where);
    FaultProxy proxy = proxy();
    QuorateClient client = mortal(proxy);
    await("a session", () -> client.sessionId() != 0);
    long session = client.sessionId();
    Use use = begin(client, where);
    await(
        "it to be in effect",
        () -> client.sessionId() != session || (use.begun().isDone() && use.inEffect()));
    // A client that hears that a znode is gone could own it from then on.
    List<Boolean> inEffectWhenGone = new CopyOnWriteArrayList<>();
    for (String each : znodes(admin, where).keySet()) {
      admin.watch(
          each,
          event -> {
            if (event.type() == ZnodeEvent.Type.DELETED) {
              inEffectWhenGone.add(use.inEffect());
            }
          });
    }
    get(admin.syncAsync());

    proxy.blackhole();
    if (client.sessionId() != session || !use.inEffect()) {
      return false;
    }

    await("its own clock", () -> !use.inEffect());
    await("the end of the session", () -> znodes(admin, where).size() <= znodesLeft());
    await(
        "its end to be told",
        () -> inEffectWhenGone.size() == Math.max(0, znodesInEffect() - znodesLeft()));
    assertThat(inEffectWhenGone).doesNotContain(true);
    return true;
  }

  // --- C10 to C16: processes, calls, the tree ---

  private void frozen() throws Exception {
    prepare(client("admin"), path);
    QuorateClient client = client("user");
    AtomicInteger heard = new AtomicInteger();
    Use use = begin(client, path, heard::incrementAndGet);
    get(use.begun());
    inEffect(use);
    int before = heard.get();
    Use next = null;
    try (Subscription freeze = ensemble.freeze(client)) {
      assertThat(freeze).isNotNull();
      ensemble.expireSession(client.sessionId());
      if (exclusive()) {
        next = begin(client("next"), path);
        get(next.begun());
      }
      ensemble.advance(STEADY_SESSION);
      await("its own clock", () -> !use.inEffect());
    }
    await("the loss", () -> heard.get() > before);
    if (next != null) {
      assertThat(next.inEffect()).isTrue();
      assertThat(use.inEffect()).isFalse();
      next.close();
    }
  }

  private void interrupted() throws Exception {
    QuorateClient lonely = lonely(LONG);
    BlockingQueue<Throwable> thrown = new LinkedBlockingQueue<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                block(lonely, path, LONG);
                thrown.add(new AssertionError("came back"));
              } catch (Throwable e) {
                thrown.add(e);
              }
            });
    thread.start();
    await("it to wait", () -> thread.getState() != Thread.State.RUNNABLE);
    thread.interrupt();
    assertThat(take(thrown)).isInstanceOf(InterruptedException.class);
    thread.join(LONG.toMillis());
    closeBeside(lonely);
  }

  private void closedInAllWays() throws Exception {
    QuorateClient admin = client("admin");
    prepare(admin, path);
    QuorateClient client = client("user");
    Use use = begin(client, path);
    get(use.begun());
    CompletableFuture<Void> beside = CompletableFuture.runAsync(use::close);
    use.close();
    get(beside);
    use.close();
    awaitZnodes(admin, path, znodesLeft());

    prepare(admin, path + "-early");
    Use early = begin(client, path + "-early");
    early.close();
    await("an end", () -> early.begun().isDone());
    await("nothing more", () -> znodes(admin, path + "-early").size() <= znodesLeft());

    QuorateClient lonely = kept(lonely(SHORT));
    Use waiting = begin(lonely, path + "-alone");
    lonely.close();
    await("the waiter to be told", () -> waiting.begun().isDone());
    assertThat(waiting.begun()).isCompletedExceptionally();

    prepare(admin, path + "-with");
    QuorateClient closing = client("closing");
    Use held = begin(closing, path + "-with");
    get(held.begun());
    closing.close();
    held.close();
    if (held.inEffect()) {
      ensemble.advance(STEADY_SESSION); // a copy of data only becomes old
    }
    await("its own clock", () -> !held.inEffect());
    await("nothing more", () -> znodes(admin, path + "-with").size() <= znodesLeft());
  }

  private void ownZnodeDeleted() throws Exception {
    QuorateClient admin = client("admin");
    prepare(admin, path);
    int watchesBefore = watches();
    AtomicInteger heard = new AtomicInteger();
    Use use = begin(client("user"), path, heard::incrementAndGet);
    get(use.begun());
    inEffect(use);
    int before = heard.get();

    for (String each : znodes(admin, path).keySet()) {
      get(admin.deleteAsync(each));
    }

    await("it to be told", () -> heard.get() > before);
    use.close();
    await("the watches of before", () -> watches() <= watchesBefore);
  }

  private void parentsDeleted() throws Exception {
    QuorateClient admin = client("admin");
    QuorateClient client = client("user");
    prepare(admin, path);
    Use first = begin(client, path);
    get(first.begun());
    first.close();
    awaitZnodes(admin, path, znodesLeft());
    deleteAll(admin, "/" + CommonTrap.C14.pathPart());

    prepare(admin, path);
    Use second = begin(client, path);
    get(second.begun());
    inEffect(second);
  }

  private void deleteAll(QuorateClient admin, String where) throws InterruptedException {
    try {
      for (String child : admin.children(where).names()) {
        deleteAll(admin, where + "/" + child);
      }
      admin.delete(where);
    } catch (NoNodeException e) {
      return; // swept meanwhile
    }
  }

  private void notPermitted() throws Exception {
    QuorateClient admin = client("admin");
    get(admin.addCredentialAsync("digest", "op:secret"));
    get(
        admin.createAsync(
            path.substring(0, path.lastIndexOf('/')),
            null,
            CreateOptions.of(CreateMode.PERSISTENT).withAcl(Acl.CREATOR_ALL)));
    shutOut(admin);
    FaultProxy proxy = proxy();
    QuorateClient client = withLongSession(proxy);
    await("a session", () -> client.state() == ConnectionState.CONNECTED);
    long before = proxy.requests();
    long beginNanos = System.nanoTime();

    Use use = begin(client, path);

    await("it to be told", use::refused);
    long requests = proxy.requests() - before;
    double seconds = (System.nanoTime() - beginNanos) / 1e9;
    assertThat(use.inEffect()).isFalse();
    assertThat(requests).isLessThan(30 + (long) (40 * seconds));
  }

  private void manyCycles() throws Exception {
    QuorateClient admin = client("admin");
    prepare(admin, path);
    QuorateClient client = client("user");
    Use once = begin(client, path);
    get(once.begun());
    once.close();
    awaitZnodes(admin, path, znodesLeft());
    int watchesBefore = watches();
    int listenersBefore = OpenListeners.of(client);
    for (int i = 0; i < CYCLES; i++) {
      prepare(admin, path);
      Use use = use(client, path, () -> {});
      // The last use is not cancelled, because a cached lock may keep the znode of such a use.
      if (i % 3 == 0 || i == CYCLES - 1) {
        get(use.begun());
      }
      if (i % 9 == 0) {
        timeOut(client);
      }
      use.close();
      await("an end", () -> use.begun().isDone());
    }
    awaitZnodes(admin, path, znodesLeft());
    await("the watches of before", () -> watches() <= watchesBefore);
    await("the listeners of before", () -> OpenListeners.of(client) <= listenersBefore);
    figures(
        "%d cycles; left: %d znodes, %d watches, %d listeners",
        CYCLES,
        znodes(admin, path).size() - znodesLeft(),
        watches() - watchesBefore,
        OpenListeners.of(client) - listenersBefore);
  }

  /** Lets a second use time out while the first is in effect, if the recipe can wait at all. */
  private void timeOut(QuorateClient client) throws InterruptedException {
    try {
      block(client, path, Duration.ofMillis(1));
      assertThat(exclusive()).as("had it as well").isFalse();
    } catch (QuorateException e) {
      assertThat(e).hasMessageNotContaining("null");
    }
  }

  /** Printed in long runs only. */
  private void figures(String text, Object... arguments) {
    if (LONG_RUN) {
      System.out.println(recipe() + ": " + text.formatted(arguments));
    }
  }

  /** Counts the watches on all servers. */
  private int watches() {
    int sum = 0;
    for (int id : ensemble.ids()) {
      sum += get(BuilderSpi.statusAsync(ensemble.connectString(id), LONG)).watches();
    }
    return sum;
  }

  // --- C17 to C20: many, listeners, servers ---

  private void oneLeavesAHerd() throws Exception {
    QuorateClient admin = client("admin");
    Use holder = begin(client("holder"), path);
    get(holder.begun());
    FaultProxy proxy = proxy();
    QuorateClient client = withLongSession(proxy);
    List<Use> waiting = herd(proxy, client, admin);
    long events = proxy.events();
    long reads = proxy.reads();

    holder.close();
    await("the next", () -> waiting.stream().filter(Use::inEffect).count() == 1);
    get(client.syncAsync());

    // Only the next waiter may be woken, and for a semaphore also the one behind it.
    assertThat(proxy.events() - events).isLessThanOrEqualTo(4L * znodesInEffect());
    assertThat(proxy.reads() - reads).isLessThanOrEqualTo(10L * znodesInEffect());
  }

  /** Whether each waiting use has its own znode, and must have it before the next one begins. */
  boolean queuesOneByOne() {
    return false;
  }

  /** The calls of one client can share a request, so several clients queue before the rest. */
  private List<Use> herd(FaultProxy proxy, QuorateClient client, QuorateClient admin) {
    List<Use> waiting = new ArrayList<>();
    while (waiting.size() < HERD) {
      waiting.add(begin(waiting.size() < HERD_CLIENTS - 1 ? withLongSession(proxy) : client, path));
      if (queuesOneByOne()) {
        awaitRequests(admin, znodesInEffect() + waiting.size());
      }
      if (waiting.size() == HERD_CLIENTS) {
        // The waiters for a multi-lock have queued only at its first lock.
        awaitZnodes(admin, path, znodesInEffect() + waiting.size());
      }
      if (waiting.size() % HERD_BATCH == 0) {
        awaitNoMoreReads(proxy, client);
      }
    }
    awaitNoMoreReads(proxy, client); // all have found their predecessor
    // A standby of an election reads again a second after each change of its predecessor.
    for (long before = -1; queuesOneByOne() && before != proxy.reads(); ) {
      before = proxy.reads();
      ensemble.advance(Duration.ofMillis(1_100));
      awaitNoMoreReads(proxy, client);
    }
    return waiting;
  }

  /**
   * Waits for so many requests and standbys. Unlike {@link #awaitZnodes}, it reads only the names.
   */
  private void awaitRequests(QuorateClient admin, int count) {
    await(
        count + " requests",
        () -> {
          int standbys =
              get(RemoteTree.read(admin, tree -> StandbyReports.read(tree, path))).size();
          return withoutAliases(admin.children(path).names()).size() + standbys == count;
        });
  }

  private void awaitNoMoreReads(FaultProxy proxy, QuorateClient client) {
    AtomicLong before = new AtomicLong(-1);
    await(
        "no more reads",
        () -> {
          get(client.syncAsync());
          ensemble.clock().skip(SOON);
          get(client.syncAsync());
          return proxy.reads() == before.getAndSet(proxy.reads());
        });
  }

  private void herdIsDisconnected() throws Exception {
    QuorateClient admin = client("admin");
    prepare(admin, path);
    Use holder = begin(client("holder"), path);
    get(holder.begun());
    FaultProxy proxy = proxy();
    QuorateClient client = withLongSession(proxy);
    List<Use> all = new ArrayList<>();
    if (exclusive()) {
      all.addAll(herd(proxy, client, admin));
    } else {
      for (int i = 0; i < HERD; i++) {
        prepare(admin, path + i);
        all.add(begin(client, path + i));
      }
      for (Use use : all) {
        get(use.begun());
      }
      awaitNoMoreReads(proxy, client); // a cache goes on loading after its use has begun
    }
    long reads = proxy.reads();
    BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
    try (Subscription listening = client.onStateChange(states::add)) {
      assertThat(listening).isNotNull();
      proxy.reset();
      await("the cut", () -> states.contains(ConnectionState.SUSPENDED));
      await("a connection", () -> client.state() == ConnectionState.CONNECTED);
    }
    get(client.syncAsync());

    assertThat(proxy.reads() - reads).as("reads").isLessThanOrEqualTo(2L * HERD);
    if (!exclusive()) {
      await("all in effect", () -> all.stream().allMatch(Use::inEffect));
    }
  }

  private void listenersOfOthers() throws Exception {
    QuorateClient admin = client("admin");
    QuorateClient client = client("user");
    CountDownLatch release = new CountDownLatch(1);
    AtomicInteger heard = new AtomicInteger();
    prepare(admin, path + "-throws");
    prepare(admin, path + "-blocks");
    prepare(admin, path + "-hears");
    Use throwing =
        begin(
            client,
            path + "-throws",
            () -> {
              throw new IllegalStateException("of the user");
            });
    Use blocking = begin(client, path + "-blocks", () -> waitFor(release));
    Use hearing = begin(client, path + "-hears", heard::incrementAndGet);
    get(throwing.begun());
    get(blocking.begun());
    get(hearing.begun());
    inEffect(hearing);
    int before = heard.get();

    ensemble.expireSession(client);

    await("the third to be told", () -> heard.get() > before);
    release.countDown();
  }

  private static void waitFor(CountDownLatch latch) {
    try {
      if (!latch.await(LONG.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new AssertionError("not released within " + LONG);
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void listenerThatReenters() throws Exception {
    QuorateClient admin = client("admin");
    QuorateClient client = client("user");
    prepare(admin, path);
    prepare(admin, path + "-other");
    CompletableFuture<Use> another = new CompletableFuture<>();
    List<Use> self = new ArrayList<>();
    Use use =
        begin(
            client,
            path,
            () -> {
              if (!self.isEmpty()) {
                self.remove(0).close();
                another.complete(use(client, path + "-other", () -> {}));
              }
            });
    get(use.begun());
    inEffect(use);
    self.add(use);

    ensemble.expireSession(client);

    Use other = get(another);
    uses.add(other);
    get(other.begun());
    inEffect(other);
  }

  private void serverThatIsCutOff() throws Exception {
    QuorateClient admin = kept(ensemble.clientOf(ensemble.leader(), "admin"));
    prepare(admin, path);
    int cutOff = ensemble.followers().get(0);
    FaultProxy proxy = new FaultProxy(ensemble.connectString(cutOff));
    proxies.add(proxy);
    QuorateClient client = withLongSession(proxy);
    await("a session", () -> client.state() == ConnectionState.CONNECTED);
    ensemble.isolate(cutOff);

    Use use = begin(client, path);
    await("several tries", () -> proxy.accepted() >= 3);

    assertThat(use.inEffect()).isFalse();
    assertThat(znodes(admin, path).size()).isLessThanOrEqualTo(znodesLeft());
    ensemble.heal();
    await("it to come to an end", () -> use.begun().isDone());
    get(use.begun());
    inEffect(use);
  }

  private void noServerAtAll() throws InterruptedException {
    QuorateClient lonely = kept(lonely(SHORT));
    try {
      block(lonely, path, SHORT);
    } catch (QuorateException e) {
      assertThat(e).hasMessageNotContaining("null");
    }
  }

  // --- C23 to C26 ---

  private void names() throws Exception {
    QuorateClient admin = client("admin");
    if (get(admin.existsAsync("/gr\u00f6\u00dfe")).isEmpty()) {
      get(admin.createAsync("/gr\u00f6\u00dfe", null));
    }
    QuorateClient client = client(ensemble.clientBuilder("\u00fc").namespace("/gr\u00f6\u00dfe"));
    for (String name : List.of("/w\u00f6rt er %2F \u4e2d", "/" + "x".repeat(200))) {
      prepare(client, name);
      Use use = begin(client, name);
      get(use.begun());
      inEffect(use);
      assertThat(znodes(admin, "/gr\u00f6\u00dfe" + name)).hasSize(znodesInEffect());
      use.close();
      awaitZnodes(admin, "/gr\u00f6\u00dfe" + name, znodesLeft());
    }
  }

  private void rollingRestart() throws Exception {
    QuorateClient admin = client("admin");
    prepare(admin, path);
    QuorateClient client = kept(ensemble.client(ensemble.clientBuilder("u").sessionTimeout(LONG)));
    Use use = begin(client, path);
    get(use.begun());
    for (int id : ensemble.ids()) {
      ensemble.stop(id);
      ensemble.restart(id);
      ensemble.awaitServing();
    }
    inEffect(use);
    assertThat(znodes(admin, path)).hasSize(znodesInEffect());
    use.close();
    awaitZnodes(admin, path, znodesLeft());
    prepare(admin, path);
    get(begin(client("next"), path).begun());
  }

  private void hundredOnOneClient() throws Exception {
    QuorateClient admin = client("admin");
    QuorateClient client = client("user");
    prepare(admin, path);
    get(begin(client, path).begun());
    int before = Thread.activeCount();
    List<Use> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      prepare(admin, path + i);
      all.add(begin(client, path + i));
    }
    for (Use use : all) {
      get(use.begun());
    }
    int after = Thread.activeCount();
    figures("%d threads with one use on a client, %d with 101", before, after);
    // On a busy machine, delayed callbacks may use a few threads, but not one per object.
    assertThat(after).isLessThanOrEqualTo(before + 50);
  }
}
