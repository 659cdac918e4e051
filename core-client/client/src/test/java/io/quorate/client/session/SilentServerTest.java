package io.quorate.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the session machine against frozen, slow and distant servers, in simulated time. */
final class SilentServerTest {
  private static final long MILLI = 1_000_000L;
  private static final long NEVER = Long.MAX_VALUE;
  private static final SessionRequest WRITE =
      new SessionRequest.Write(new WriteOp.Delete("/a", -1));

  private record Delivery(long atNanos, long order, SessionInput input) {}

  private final PriorityQueue<Delivery> network =
      new PriorityQueue<>(
          Comparator.comparingLong(Delivery::atNanos).thenComparingLong(Delivery::order));
  private final List<String> attempts = new ArrayList<>();
  private final Map<String, Long> frozenUntil = new HashMap<>();
  private long timeoutMillis = 10_000;
  private SessionMachine machine = machine("a", "b", "c");
  private long now;
  private long deliveries;
  private long connection;
  private int completed;
  private int probes;
  private int pings;

  // How the servers behave.
  private long roundTripMillis = 1;
  private long handshakeMillis;
  private long requestMillis;
  private long electionEndNanos;
  private long fullUntilNanos;

  /** Whether a probe waits for the answers to earlier requests. */
  private boolean probesQueue;

  private long lastAnswerNanos;

  /** How many of the next attempts get no answer at all. */
  private int blackHoles;

  private SessionMachine machine(String... servers) {
    return new SessionMachine(
        new SessionConfig(List.of(servers), timeoutMillis, "me", List.of()), () -> 7L);
  }

  private String server() {
    return attempts.get(attempts.size() - 1);
  }

  private void step(SessionInput input) {
    for (SessionOutput output : machine.step(input, now)) {
      if (output instanceof SessionOutput.Connect connect) {
        attempts.add(connect.server());
        connection = connect.connection();
        lastAnswerNanos = 0;
        if (blackHoles > 0) {
          blackHoles--;
        } else {
          deliver(now, new SessionInput.Connected(connection)); // by the kernel, even if frozen
        }
      } else if (output instanceof SessionOutput.Send send) {
        serve(send.message());
      } else if (output instanceof SessionOutput.Complete complete) {
        assertThat(complete.outcome()).isInstanceOf(SessionOutput.Answered.class);
        completed++;
      }
      assertThat(output).isNotInstanceOf(SessionOutput.SessionEnded.class);
    }
  }

  private void serve(ClientMessage message) {
    long withLeader = Math.max(now, electionEndNanos);
    long handshakeEnd = now + handshakeMillis * MILLI;
    if (message instanceof ClientMessage.Ping ping) {
      boolean probe = ping.pingId() == ClientMessage.Ping.PROBE;
      probes += probe ? 1 : 0;
      pings += probe ? 0 : 1;
      long ready = probe ? now : withLeader;
      answer(
          probesQueue ? Math.max(ready, lastAnswerNanos) : ready,
          new ServerMessage.Pong(ping.pingId(), 0, 0));
    } else if (message instanceof ClientMessage.Write write) {
      respond(withLeader, write.xid());
    } else if (message instanceof ClientMessage.Read read) {
      respond(now, read.xid());
    } else if (message instanceof ClientMessage.Sync sync) {
      respond(withLeader, sync.xid());
    } else if (now < fullUntilNanos) {
      answer(now, new ServerMessage.Refused(ErrorCode.OVERLOADED, "full", 5_000));
    } else if (now < electionEndNanos) {
      answer(now, new ServerMessage.Refused(ErrorCode.NOT_SERVING, "no leader"));
    } else if (message instanceof ClientMessage.OpenSession) {
      answer(
          handshakeEnd,
          new ServerMessage.SessionOpened(1, new byte[16], timeoutMillis, 1, 9, 1, 0));
    } else if (message instanceof ClientMessage.AttachSession) {
      answer(handshakeEnd, new ServerMessage.SessionAttached(1, timeoutMillis, 1, 9, 1, 0));
    }
  }

  private void respond(long startNanos, long xid) {
    lastAnswerNanos = startNanos + requestMillis * MILLI;
    answer(lastAnswerNanos, new ServerMessage.Response(xid, 1, new OpResult.Done()));
  }

  private void answer(long readyNanos, ServerMessage message) {
    long thawed = Math.max(readyNanos, frozenUntil.getOrDefault(server(), 0L));
    deliver(thawed, new SessionInput.Received(connection, message));
  }

  private void deliver(long sentNanos, SessionInput input) {
    network.add(new Delivery(sentNanos + roundTripMillis * MILLI, deliveries++, input));
  }

  /** Returns the simulated milliseconds that it took. */
  private long runUntil(BooleanSupplier done) {
    long start = now;
    while (!done.getAsBoolean()) {
      long arrival = network.isEmpty() ? NEVER : network.element().atNanos();
      now = Math.max(now, Math.min(arrival, machine.nextTickNanos()));
      step(arrival <= now ? network.remove().input() : new SessionInput.Tick());
      assertThat(now - start).isLessThan(120_000 * MILLI);
    }
    return (now - start) / MILLI;
  }

  private long connect() {
    step(new SessionInput.Tick());
    return runUntil(() -> machine.state() == SessionState.CONNECTED);
  }

  private long reconnect() {
    step(new SessionInput.Disconnected(connection, "reset"));
    return connect();
  }

  private void submit(SessionRequest request) {
    step(new SessionInput.Submit(request, request, NEVER));
  }

  private long call(SessionRequest request) {
    int before = completed;
    submit(request);
    return runUntil(() -> completed > before);
  }

  private void freeze(String server, long millis) {
    frozenUntil.put(server, now + millis * MILLI);
  }

  // ---- silent servers ---------------------------------------------------------------------------

  static Stream<SessionRequest> requests() {
    return Stream.of(
        WRITE, SessionRequest.Read.plain(new ReadOp.Get("/a"), false), new SessionRequest.Sync());
  }

  @ParameterizedTest
  @MethodSource("requests")
  void frozenFollower_costsASecondEachTime(SessionRequest request) {
    connect();
    for (int time = 0; time < 5; time++) {
      frozenUntil.clear();
      freeze(server(), 60_000);
      assertThat(call(request)).isBetween(1_000L, 1_100L);
      call(request);
    }
  }

  @Test
  void clientThatAlwaysHasRequestsInFlight_leavesTheNextFrozenServerAsQuickly() {
    connect();
    freeze(server(), 60_000);
    submit(WRITE);
    for (int i = 0; i < 5; i++) {
      call(WRITE);
    }

    freeze(server(), 60_000);
    submit(WRITE);

    assertThat(runUntil(() -> attempts.size() == 3)).isBetween(1_000L, 1_100L);
  }

  @Test
  void frozenLeader_isNotTriedAgainDuringTheElection() {
    connect();
    String leader = server();
    freeze(leader, 60_000);
    electionEndNanos = now + 1_400 * MILLI;

    assertThat(call(WRITE)).isLessThan(1_700);
    assertThat(attempts).containsOnlyOnce(leader);
  }

  @Test
  void silentServer_isTriedAgainIfNoOtherAnswers() {
    connect();
    String first = server();
    List.of("a", "b", "c").forEach(server -> freeze(server, 60_000));
    freeze(first, 1_500);

    call(WRITE);

    assertThat(server()).isEqualTo(first);
  }

  @Test
  void idleClient_leavesAFrozenServerSoonAfterItsNextPing() {
    connect();
    freeze(server(), 60_000);

    assertThat(runUntil(() -> attempts.size() > 1)).isBetween(4_250L, 4_350L);
  }

  @Test
  void frozenServerThatIsTriedAfterAReset_costsAThirdOfTheTimeout() {
    machine = machine("a", "b");
    connect();
    freeze(server().equals("a") ? "b" : "a", 60_000);

    assertThat(reconnect()).isBetween(3_300L, 3_400L);
  }

  @Test
  void twoFrozenServersThatAreTriedAfterAReset_costNoSession() {
    connect();
    now += 2_400 * MILLI; // just before the next ping
    Stream.of("a", "b", "c")
        .filter(other -> !other.equals(server()))
        .forEach(other -> freeze(other, 60_000));

    assertThat(reconnect()).isLessThan(6_000);
  }

  @Test
  void singleAddress_blackHoleAfterRefusalsCostsASecond() {
    machine = machine("service");
    connect();
    electionEndNanos = NEVER;
    step(new SessionInput.Disconnected(connection, "reset"));
    runUntil(() -> attempts.size() == 4);
    blackHoles = 1;
    runUntil(() -> attempts.size() == 5);
    electionEndNanos = 0;

    assertThat(connect()).isLessThan(1_400);
  }

  // ---- slow servers, links and clients ----------------------------------------------------------

  @Test
  void promptServer_getsNoProbes() {
    connect();
    requestMillis = 200;
    call(WRITE);
    runUntil(() -> now > 60_000 * MILLI);

    assertThat(probes).isZero();
  }

  @Test
  void electionAndSlowDisk_moveNoClient() {
    connect();
    electionEndNanos = now + 1_500 * MILLI;
    requestMillis = 4_000;

    call(WRITE);

    assertThat(attempts).hasSize(1);
    assertThat(probes).isBetween(1, 22);
  }

  @Test
  void answeredProbes_doNotExtendTheSafeDeadline() {
    connect();
    long safe = machine.safeUntilNanos();
    electionEndNanos = now + 60_000 * MILLI;
    submit(WRITE);

    runUntil(() -> attempts.size() > 1);

    assertThat(probes).isPositive();
    assertThat(machine.safeUntilNanos()).isEqualTo(safe);
  }

  @Test
  void pauseOfTheServerBelowATenthOfTheSessionTimeout_movesNoClient() {
    timeoutMillis = 30_000;
    machine = machine("a", "b");
    connect();
    freeze(server(), 2_900);

    call(WRITE);

    assertThat(attempts).hasSize(1);
  }

  @Test
  void pauseOfTheClient_isNoSilenceOfTheServer() {
    connect();
    requestMillis = 500;
    submit(WRITE);
    runUntil(() -> probes == 1);

    now += 2_000 * MILLI;
    step(new SessionInput.Tick());
    runUntil(() -> completed == 1);

    assertThat(attempts).hasSize(1);
  }

  @Test
  void requestThatSilencesEachServer_getsMoreTime() {
    connect();
    probesQueue = true;
    requestMillis = 1_500;

    call(WRITE);

    assertThat(attempts).hasSize(2);
  }

  @Test
  void largeWriteOnASlowLink_movesNoClient() {
    connect();
    probesQueue = true;
    requestMillis = 3_000;

    call(
        new SessionRequest.Write(
            new WriteOp.Create("/a", new byte[500_000], CreateMode.PERSISTENT)));

    assertThat(attempts).hasSize(1);
  }

  @Test
  void responseThatArrivesSlowly_movesNoClient() {
    connect();
    probesQueue = true;
    requestMillis = 3_000;
    for (long millis = 0; millis < requestMillis; millis += 500) {
      deliver(now + millis * MILLI, new SessionInput.Unread());
    }

    call(WRITE);

    assertThat(attempts).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {300, 900, 1_500})
  void distantClient_needsOneAttemptForEachConnection(long millis) {
    roundTripMillis = millis;
    connect();
    reconnect();
    for (int i = 0; i < 20; i++) {
      call(WRITE);
    }

    assertThat(attempts).hasSize(2);
  }

  @Test
  void busyServerThatAnswersProbes_getsAThirdOfTheTimeoutForAHandshake() {
    handshakeMillis = 3_200;

    connect();

    assertThat(attempts).hasSize(1);
    assertThat(probes).isLessThanOrEqualTo(3);
  }

  @Test
  void afterAReset_aServerMayBeTooBusyToAcceptOrToAnswerProbes() {
    connect();
    Stream.of("a", "b", "c").forEach(server -> freeze(server, 3_200));

    reconnect();

    assertThat(attempts).hasSize(2);
  }

  @Test
  void slowElection_getsFewPingsAndProbesFromAnIdleClient() {
    connect();
    electionEndNanos = now + 5_500 * MILLI;

    runUntil(() -> now >= electionEndNanos);

    assertThat(pings).isEqualTo(2);
    assertThat(probes).isLessThanOrEqualTo(3);
  }

  @Test
  void overloadedServers_areLeftAloneForTheTimeThatTheyName() {
    fullUntilNanos = 5_000 * MILLI;

    assertThat(connect()).isBetween(5_000L, 5_100L);
    assertThat(attempts).hasSize(4);
  }

  @Test
  void clientWithASession_ignoresTheTimeThatOverloadedServersName() {
    connect();
    fullUntilNanos = now + 500 * MILLI;

    assertThat(reconnect()).isLessThan(1_500);
  }

  @Test
  void verySlowHandshake_succeedsWithALongerTimeout() {
    handshakeMillis = 4_500;

    connect();

    assertThat(attempts).hasSizeLessThanOrEqualTo(7);
  }
}
