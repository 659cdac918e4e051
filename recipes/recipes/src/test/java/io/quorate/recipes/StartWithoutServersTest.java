package io.quorate.recipes;

import static io.quorate.recipes.internal.EnsembleFixture.LONG;
import static io.quorate.recipes.internal.EnsembleFixture.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.cache.LiveCopy;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.Traffic;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: a process starts from its local copy and then catches up. Method: one real server. */
@Tag("slow")
class StartWithoutServersTest {
  @TempDir private Path directory;
  private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
  private final QuorateClient operator = ensemble.client("operator");

  @AfterEach
  void stop() {
    ensemble.close();
  }

  private Quorate online() {
    return Quorate.on(ensemble.client("online")).keepLocalCopy(directory);
  }

  private Quorate offline() {
    ensemble.kill(1);
    return Quorate.connect(ensemble.connectString()).keepLocalCopy(directory);
  }

  private static Config<String> number(Quorate quorate, String path) {
    return quorate.config(path, Codec.TEXT).validate(text -> assertThat(text).containsOnlyDigits());
  }

  private static <T extends LiveCopy> T loaded(T copy) throws InterruptedException {
    copy.await(LONG);
    return copy;
  }

  @Test
  void valuesThatAnotherEnsembleLacks_stayInUse_andInTheLocalCopy(@TempDir Path volumes)
      throws Exception {
    Path data = volumes.resolve("data");
    try (EmbeddedEnsemble servers = EmbeddedEnsemble.builder().servers(1).directory(data).start()) {
      Supplier<Quorate> process =
          () -> Quorate.connect(servers.connectString()).keepLocalCopy(directory);
      try (Quorate first = process.get()) {
        loaded(number(first, "/limit").initially("0").start()).set("5");
        loaded(first.configTree("/tree").start()).update(Map.of("a", "1", "b", "2"));
      }
      servers.kill(1);
      Files.move(data, volumes.resolve("unmounted"));
      servers.restart(1);
      servers.awaitServing();

      try (Quorate second = process.get()) {
        Config<String> limit = loaded(number(second, "/limit").initially("0").start());
        ConfigTree tree = loaded(second.configTree("/tree").start());
        assertThat(limit.get()).isEqualTo("5");
        assertThat(tree.get().values()).isEqualTo(Map.of("a", "1", "b", "2"));
        servers.await("the problem", () -> limit.problem().toString().contains("another ensemble"));
        servers.await(
            "the status",
            () ->
                second.releases("/tree").readersAsync().join().stream()
                    .anyMatch(it -> it.state() == ReaderStatus.State.OTHER_ENSEMBLE));

        second.releases("/tree").draft().put("a", Codec.TEXT.encode("3")).publish();
        servers.await(
            "the new value", () -> tree.get().values().equals(Map.of("a", "3", "b", "2")));
      }

      servers.kill(1);
      try (Quorate third = process.get()) {
        assertThat(loaded(number(third, "/limit").start()).get()).isEqualTo("5");
        assertThat(loaded(third.configTree("/tree").start()).get("b")).contains("2");
      }
    }
  }

  /** nacos-sdk-nodejs#154: a deleted configuration came back from its file. */
  @Test
  void configuration_startsWithTheLastValidValues_untilTheServersReplaceThem() throws Exception {
    try (Quorate first = online()) {
      for (String path : List.of("/changed", "/invalid", "/deleted", "/updated", "/gone")) {
        loaded(number(first, path).initially("0").start()).set("5");
      }
      loaded(first.configTree("/tree").start()).update(Map.of("a", "1", "b", "2"));
      loaded(first.configTree("/emptied").start()).update(Map.of("a", "1"));
    }
    operator.set("/invalid", "five".getBytes(UTF_8));
    operator.set("/tree/a", new byte[] {-1});
    operator.delete("/gone");
    try (Quorate second = online()) {
      loaded(number(second, "/invalid").initially("0").start());
      loaded(number(second, "/gone").initially("0").start());
      loaded(second.configTree("/tree").start());
    }
    operator.set("/changed", "6".getBytes(UTF_8));
    operator.multi(
        Stream.of("/deleted", "/updated", "/tree/b", "/emptied/a", "/emptied")
            .map(Op::delete)
            .toList());
    long savedNanos = System.nanoTime();

    try (Quorate third = offline()) {
      Config<String> changed = loaded(number(third, "/changed").start());
      Duration outage = Duration.ofNanos(System.nanoTime() - savedNanos);
      Config<String> deleted = loaded(number(third, "/deleted").initially("0").start());
      Config<String> updated = loaded(number(third, "/updated").start());
      ConfigTree tree = loaded(third.configTree("/tree").start());
      ConfigTree emptied = loaded(third.configTree("/emptied").start());
      BlockingQueue<String> heard = new LinkedBlockingQueue<>();
      deleted.onChange(heard::add);
      ensemble.await("the saved value", () -> heard.contains("5"));
      assertThat(deleted.age()).isGreaterThan(outage);
      assertThat(changed.get()).isEqualTo("5");
      assertThat(loaded(number(third, "/invalid").start()).get()).isEqualTo("5");
      assertThat(loaded(number(third, "/gone").initially("0").start()).get()).isEqualTo("0");
      assertThat(tree.get().values()).isEqualTo(Map.of("a", "1", "b", "2"));
      Config<String> stricter =
          number(third, "/changed").validate(text -> assertThat(text).isEqualTo("6")).start();
      ensemble.await("the refusal of the copy", () -> stricter.problem().isPresent());
      assertThatThrownBy(stricter::get).hasMessageContaining("in the local copy");
      CompletableFuture<String> update = updated.updateAsync(old -> old + "1");

      ensemble.restart(1);
      assertThatThrownBy(() -> get(update)).hasMessageContaining("does not exist");
      assertThat(loaded(stricter).problem()).isEmpty();
      ensemble.await("the change", () -> changed.get().equals("6"));
      ensemble.await("the initial value", () -> heard.contains("0"));
      ensemble.await("the deleted key", () -> tree.get("b").isEmpty());
      ensemble.await("the deleted tree", () -> emptied.get().values().isEmpty());
    }
  }

  private static Registration register(QuorateClient client, String service, String id)
      throws InterruptedException {
    Registration registration =
        Quorate.on(client)
            .register(service, Instance.at("host", 80).id(id).zone("zürich"))
            .minDrainTime(Duration.ZERO)
            .start();
    registration.await(LONG);
    return registration;
  }

  @Test
  void discovery_startsWithMissingInstancesAndOverrides_untilTheServersReplaceThem()
      throws Exception {
    QuorateClient leaving = ensemble.client("leaving");
    register(leaving, "scaled", "a");
    register(operator, "pay", "drained");
    Traffic traffic = new Traffic(operator, "/services/pay", "ann");
    get(traffic.drain("drained", "slow disk"));
    operator.create("/services/pay/" + ZnodePath.MISSING, null);
    String missing = "/services/pay/" + ZnodePath.MISSING + "/missing";
    operator.create(missing, ServiceZnodes.data("pay", Instance.at("host", 81), "run"));
    List<Instances.Entry> saved;
    try (Quorate first = online()) {
      saved = loaded(first.discover("pay").start()).instances().entries();
      Discovery scaled = loaded(first.discover("scaled").start());
      leaving.close();
      ensemble.await("no instance", () -> scaled.instances().entries().isEmpty());
      assertThat(first.services()).containsExactly("pay");
    }
    get(traffic.resume("drained", "repaired"));
    operator.delete(missing);

    try (Quorate second = offline()) {
      assertThat(second.services()).containsExactly("pay");
      assertThat(loaded(second.discover("scaled").start()).instances().entries()).isEmpty();
      Discovery pay = loaded(second.discover("pay").start());
      assertThat(pay.instances().entries()).hasSize(2).isEqualTo(saved);
      assertThat(pay.instances().preferred()).extracting(Instance::id).containsExactly("missing");

      ensemble.restart(1);
      ensemble.await("the live instances", () -> pay.instances().missing().isEmpty());
      assertThat(pay.instances().preferred()).extracting(Instance::id).containsExactly("drained");
    }
  }
}
