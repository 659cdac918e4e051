package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.faults.FaultProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A request with a short timeout waits at least as long as one with a timeout of zero. */
@Tag("slow")
class ShortWaitTest extends LockTestBase {
  private static final Duration BRIEF = Duration.ofMillis(10);
  private static final Duration SLOW_ANSWER = Duration.ofMillis(60);

  private FaultProxy proxy;
  private QuorateClient slow;
  private int paths;

  private interface Kind extends BiFunction<Quorate, String, Acquirable<?>> {}

  static Stream<Named<Kind>> kinds() {
    return Stream.of(
        Named.of("lock", Quorate::lock),
        Named.of("cached", (quorate, at) -> quorate.lock(at).cached()),
        Named.of("maxHold", (quorate, at) -> quorate.lock(at).maxHold(Duration.ofHours(1))),
        Named.of("lockDelay", (quorate, at) -> quorate.lock(at).lockDelay(Duration.ofHours(1))),
        Named.of("write", (quorate, at) -> quorate.readWriteLock(at).writeLock()),
        Named.of("semaphore", (quorate, at) -> quorate.semaphore(at, 1)),
        Named.of("two locks", (quorate, at) -> quorate.lockAll(at, at + "-2")));
  }

  @BeforeEach
  void connect() throws IOException {
    proxy = new FaultProxy(ensemble.connectString(ensemble.leader()));
    slow = client(QuorateClient.builder(proxy.address()).clientName("slow"));
  }

  @AfterEach
  void disconnect() throws IOException {
    closeClients();
    proxy.close();
  }

  /** Tries with a short timeout, which ends before the answer to the first write arrives. */
  private @Nullable Object tryLate(Acquirable<?> lock) {
    return tryBeforeTheEndOf(delay(FaultProxy::isWrite), lock);
  }

  private FaultProxy.Fault delay(Predicate<ClientMessage> which) {
    return proxy.on(which, 1, FaultProxy.Verb.DELAY_REPLY);
  }

  private @Nullable Object tryBeforeTheEndOf(FaultProxy.Fault delay, Acquirable<?> lock) {
    var attempt = lock.tryAcquireAsync(BRIEF);
    await("the delay", delay::hasHappened);
    var unused = slow.spi().schedule(SLOW_ANSWER, delay::release);
    return get(attempt).orElse(null);
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void slowAnswer_decidesTheRequest(Kind kind) throws InterruptedException {
    String free = path + ++paths;
    String taken = path + ++paths;
    kind.apply(recipes("holder"), taken).acquire(LONG);

    assertThat(tryLate(kind.apply(Quorate.on(slow), free))).isNotNull();
    assertThat(tryLate(kind.apply(Quorate.on(slow), taken))).isNull();
  }

  @Test
  void slowAnswer_decidesAReader() {
    assertThat(tryLate(Quorate.on(slow).readWriteLock(path).readLock())).isNotNull();
  }

  @Test
  void cachedLockWhoseWatchIsNotConfirmed_isGranted() throws InterruptedException {
    DistributedLock lock = Quorate.on(slow).lock(path).cached();
    FaultProxy.Fault watch = delay(message -> message instanceof ClientMessage.Read);
    lock.acquire(LONG).close();

    assertThat(tryBeforeTheEndOf(watch, lock)).isNotNull();
  }

  @Test
  void idleHolderThatYieldsSlowly_isWaitedFor() throws Exception {
    Quorate other = recipes("other");
    assertMeasured(
        true,
        () -> {
          String at = path + ++paths;
          Quorate.on(slow).lock(at).cached().acquire(LONG).close();
          FaultProxy.Fault events = delay(FaultProxy::isSync);
          var unused = slow.syncAsync();
          await("the delay", events::hasHappened);
          return tryBeforeTheEndOf(events, other.lock(at)) != null;
        });
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void eachCall_hasTheRequestTimeoutOfItsOwnView(Kind kind) {
    String at = path + ++paths;
    Acquirable<?> patient =
        kind.apply(Quorate.on(slow.withRequestTimeout(Duration.ofHours(1))), at);
    Acquirable<?> hasty = kind.apply(Quorate.on(slow.withRequestTimeout(SLOW_ANSWER)), at);
    FaultProxy.Fault answer = delay(FaultProxy::isWrite);
    var first = patient.tryAcquireAsync();

    assertThatThrownBy(() -> get(hasty.tryAcquireAsync())).isInstanceOf(UnavailableException.class);
    answer.release();
    assertThat(get(first).isPresent()).isTrue();
  }

  @Test
  void noAnswer_failsAfterTheRequestTimeout() {
    DistributedLock lock = Quorate.on(slow.withRequestTimeout(SLOW_ANSWER)).lock(path);
    FaultProxy.Fault answer = delay(FaultProxy::isWrite);

    assertThatThrownBy(() -> get(lock.tryAcquireAsync(BRIEF)))
        .isInstanceOf(UnavailableException.class);
    answer.release();
  }
}
