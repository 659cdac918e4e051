package io.quorate.recipes.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.DrainResult;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.NoInstanceException;
import io.quorate.recipes.discovery.Registration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Races of the recipes that keep a local copy: configuration and discovery. */
public final class CopyRaces {
  private final Stage stage = new Stage();
  private final Quorate reader = stage.connect();
  private final Quorate writer = stage.connect();

  public CopyRaces() throws InterruptedException {}

  /**
   * A new listener hears rising values up to the last, and none that {@code get} does not show yet.
   */
  public void valueAgainstListeners() throws Exception {
    writer.client().create("/a", Codec.TEXT.encode("1"));
    Config<String> config = reader.config("/a", Codec.TEXT).initially("0").start();
    List<String> heard = new CopyOnWriteArrayList<>();
    Consumer<String> listener =
        value -> {
          assertThat(config.get()).isGreaterThanOrEqualTo(value);
          heard.add(value);
        };

    stage.race(
        () -> config.onChange(listener),
        () -> assertThat(List.of(config.get(), config.get(), config.get())).isSorted(),
        () -> {
          writer.client().set("/a", Codec.TEXT.encode("2"));
          writer.client().set("/a", Codec.TEXT.encode("3"));
        });

    assertThat(heard).isSorted().doesNotHaveDuplicates().endsWith("3");
    stage.close();
  }

  /** When a caller has confirmed a drain, it has no call to that instance and begins none. */
  public void pickAgainstDrain() throws Exception {
    Registration instance = writer.register("pay", Instance.at("10.0.0.1", 80)).start();
    stage.settle();
    Discovery pay = reader.discover("pay").start();
    stage.settle();
    CompletableFuture<DrainResult> drained = new CompletableFuture<>();
    Stage.Actor call =
        () -> {
          try {
            // The round trip gives the drain time to end too early.
            pay.run(
                chosen -> {
                  reader.client().sync();
                  stage.advance(Duration.ofMillis(100));
                  stage.settle();
                  assertThat(drained).as("the drain during a call").isNotDone();
                });
          } catch (NoInstanceException e) {
            // The drain came first.
          }
        };

    stage.race(
        call,
        call,
        () -> {
          var unused = instance.drainAsync().thenAccept(drained::complete);
        });

    assertThat(stage.await(drained)).isEqualTo(new DrainResult(1, List.of()));
    stage.close();
  }
}
