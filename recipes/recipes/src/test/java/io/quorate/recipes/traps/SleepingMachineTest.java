package io.quorate.recipes.traps;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.client.connection.ElapsedClock;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Goal: the safe time counts the sleep of a machine. Method: the wall clock leaps, and the
 * monotonic clock and the timers do not.
 */
class SleepingMachineTest extends EnsembleFixture {
  private final AtomicLong aheadMillis = new AtomicLong();

  private Grant hold() throws InterruptedException {
    ElapsedClock clock =
        new ElapsedClock(System::nanoTime, () -> System.currentTimeMillis() + aheadMillis.get());
    QuorateClient client =
        client(
            ensemble
                .clientBuilder("laptop")
                .sessionTimeout(STEADY_SESSION)
                .spi()
                .platform(
                    security -> {
                      ClientPlatform jvm = ClientPlatform.ofJvm(security);
                      assertThat(jvm.clock()).isInstanceOf(ElapsedClock.class);
                      return new ClientPlatform(clock, jvm.random(), jvm.io(), null);
                    }));
    return Quorate.on(client).lock(path).acquire(LONG);
  }

  @Test
  void longSleep_endsTheGrantAtOnce_evenAfterTheWallClockWasSetBack() throws InterruptedException {
    Grant grant = hold();
    CompletableFuture<GrantLoss> lost = new CompletableFuture<>();
    grant.onLost(lost::complete);
    aheadMillis.addAndGet(-Duration.ofDays(1).toMillis());
    assertThat(grant.safeUntil().remaining()).isPositive().isLessThan(STEADY_SESSION);

    aheadMillis.addAndGet(Duration.ofHours(1).toMillis());

    assertThat(grant.isHeld()).isFalse();
    assertThat(get(lost).cause()).isEqualTo(GrantLoss.Cause.SESSION_LOST);
  }

  @Test
  void shortSleep_isMadeUpForByTheNextAnswer() throws InterruptedException {
    Grant grant = hold();

    aheadMillis.addAndGet(4_000);

    await("a new safe time", () -> grant.safeUntil().remaining().toMillis() > 6_000);
  }

  @Test
  void clock_countsSmallLeapsTogether_andNoPauseOfItsThread() {
    AtomicLong millis = new AtomicLong();
    AtomicLong pause = new AtomicLong();
    ElapsedClock clock =
        new ElapsedClock(
            () -> millis.get() * 1_000_000,
            () -> millis.addAndGet(pause.getAndSet(0)) + aheadMillis.get());

    pause.set(500);
    assertThat(Duration.ofNanos(clock.getAsLong())).hasMillis(500);
    for (int i = 0; i < 100; i++) {
      aheadMillis.addAndGet(10);
      var unused = clock.getAsLong();
    }
    assertThat(Duration.ofNanos(clock.getAsLong())).hasMillis(1_500);
  }
}
