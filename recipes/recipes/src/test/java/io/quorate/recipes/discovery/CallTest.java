package io.quorate.recipes.discovery;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.internal.EnsembleFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Goal: a discovery learns from the outcome of each call, and from nothing else. */
class CallTest extends EnsembleFixture {
  private final IOException refused = new IOException("refused");
  private final List<String> called = new ArrayList<>();
  private Registration broken;
  private Discovery pay;

  @BeforeEach
  void startTwoInstances() throws InterruptedException {
    Quorate quorate = Quorate.on(client("app"));
    broken = quorate.register(path, "pay", Instance.at("broken", 80)).start();
    broken.await(LONG);
    quorate.register(path, "pay", Instance.at("healthy", 80)).start().await(LONG);
    pay = quorate.discover(path, "pay").strategy(Strategy.roundRobin()).start();
    pay.await(LONG);
  }

  private String send(Instance instance) throws IOException {
    called.add(instance.host());
    if (instance.host().equals("broken")) {
      throw refused;
    }
    return "paid";
  }

  private List<Instance> usable() {
    return pay.unwrap(Balancer.class).usable();
  }

  @Test
  void call_withOneOfTwoInstancesThrowing_failsRarely_andIsNeverRepeated()
      throws InterruptedException {
    int failures = 0;

    for (int i = 0; i < 1_000; i++) {
      try {
        assertThat(pay.call(this::send)).isEqualTo("paid");
      } catch (IOException e) {
        assertThat(e).isSameAs(refused);
        failures++;
      }
    }

    // A slow machine can reach the end of a rest, and try the broken instance again.
    assertThat(failures).isBetween(1, 4);
    assertThat(called).hasSize(1_000);
  }

  @Test
  void run_thatThrows_restsTheInstance() {
    assertThatThrownBy(() -> pay.run(this::send)).isSameAs(refused);

    assertThat(usable()).extracting(Instance::host).containsExactly("healthy");
  }

  @Test
  void callAsync_thatFails_restsTheInstance() {
    assertThatThrownBy(pay.callAsync(instance -> failedFuture(refused))::join).hasCause(refused);

    assertThat(usable()).extracting(Instance::host).containsExactly("healthy");
    String host = get(pay.callAsync(instance -> completedFuture(instance.host())));
    assertThat(host).isEqualTo("healthy");
  }

  @Test
  void interruptAndCancellation_areNoFailuresOfTheInstance() {
    CompletableFuture<String> cancelled = new CompletableFuture<>();
    cancelled.cancel(false);

    assertThatThrownBy(
            () ->
                pay.run(
                    instance -> {
                      throw new InterruptedException();
                    }))
        .isInstanceOf(InterruptedException.class);
    assertThat(pay.callAsync(instance -> cancelled)).isCompletedExceptionally();

    assertThat(usable()).hasSize(2);
  }

  @Test
  void drain_waitsForTheWork_evenIfTheCallerHasCancelled() throws InterruptedException {
    CompletableFuture<String> work = new CompletableFuture<>();
    Traffic traffic = new Traffic(client("operator"), path + "/pay", "ann");
    String id = broken.get().id();
    pay.callAsync(instance -> work).cancel(false);
    long drained = get(traffic.drain(id, "test"));
    await(
        "the busy caller",
        () ->
            !get(traffic.awaitCallers(id, drained, Duration.ofMillis(200)))
                .unconfirmed()
                .isEmpty());

    work.complete("paid");

    assertThat(get(traffic.awaitCallers(id, drained, LONG)))
        .isEqualTo(new DrainResult(1, List.of()));
  }

  @Test
  void closedDiscovery_refusesCalls() {
    pay.close();

    assertThatThrownBy(() -> pay.call(this::send)).hasMessageContaining("the discovery is closed");
    assertThatThrownBy(pay.callAsync(instance -> completedFuture("paid"))::join)
        .hasCauseInstanceOf(NoInstanceException.class);
  }
}
