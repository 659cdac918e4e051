package io.quorate.recipes.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.dispatch.CallbackDispatcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Races of the client's callbacks and of its end. */
public final class ClientRaces {
  private final Stage stage = new Stage();

  /** Each task runs once and in the order of its owner, also while others overtake a slow one. */
  public void callbacksAgainstOvertaking() throws Exception {
    CallbackDispatcher dispatcher =
        new CallbackDispatcher(stage::runCallbacks, stage::nanos, "callbacks");
    List<List<Integer>> owners =
        List.of(new CopyOnWriteArrayList<>(), new CopyOnWriteArrayList<>());
    Stage.Actor watchdog =
        () -> {
          for (int i = 0; i < 3; i++) {
            stage.advance(Duration.ofNanos(CallbackDispatcher.SLOW_NANOS));
            dispatcher.overtakeSlow();
          }
        };

    stage.race(
        () -> submit(dispatcher, owners.get(0)), () -> submit(dispatcher, owners.get(1)), watchdog);

    assertThat(owners).containsOnly(List.of(1, -1, 2, -2, 3, -3));
    assertThat(dispatcher.isIdle()).isTrue();
  }

  private static void submit(CallbackDispatcher dispatcher, List<Integer> owner) {
    for (int number : List.of(1, 2, 3)) {
      dispatcher.execute(
          owner,
          () -> {
            owner.add(number);
            owner.add(-number);
          });
    }
  }

  /** A read shows a change only after the listener has heard of it. */
  public void eventAgainstRead() throws Exception {
    QuorateClient reader = stage.connect().client();
    QuorateClient writer = stage.connect().client();
    AtomicInteger events = new AtomicInteger();
    reader.watch("/a", event -> events.incrementAndGet()).awaitAsync().get();
    Stage.Actor read =
        () ->
            assertThat(reader.exists("/a").isEmpty() || events.get() == 1)
                .as("the event came first")
                .isTrue();

    stage.race(() -> writer.create("/a", new byte[0]), read, read);

    assertThat(events).hasValue(1);
    stage.close();
  }

  /** Each call ends, whichever thread closes the client first. */
  public void callsAgainstClose() throws Exception {
    QuorateClient client = stage.connect().client();
    List<CompletableFuture<?>> calls = new CopyOnWriteArrayList<>();

    stage.race(
        client::close,
        client::close,
        () -> calls.add(client.createAsync("/a", new byte[0])),
        () -> calls.add(client.existsAsync("/a")),
        () -> calls.add(client.watch("/a", event -> {}).awaitAsync()));

    assertThat(calls).allMatch(CompletableFuture::isDone);
    stage.close();
  }
}
