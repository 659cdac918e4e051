package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.CreateMode.PERSISTENT_SEQUENTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Stages;
import io.quorate.seeds.SeededTest;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: configuration leaves the znodes of other programs alone, and lets none of its own escape.
 */
@Tag("slow")
class SharedConfigFolderTest {
  private static final byte[] KAFKA = "{\"version\":1}".getBytes(UTF_8);
  private static final List<String> NAMES =
      List.of(
          "limit-123456789",
          "limit-1234567890",
          "tenant-4915112345",
          "0000000001",
          "config",
          "a.b");

  private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.builder().servers(1).start();
  private final QuorateClient client = ensemble.client(ensemble.clientBuilder("test"));
  @TempDir private Path folder;

  @AfterEach
  void stop() {
    ensemble.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void kafkaWithoutAChroot_sharesTheFolderWithAPolicy(boolean kafkaIsFirst) throws Exception {
    Files.writeString(folder.resolve("shop.yml"), "a: 1");
    Files.writeString(Files.createDirectory(folder.resolve("billing")).resolve("limit"), "1");
    ZooKeeper kafka = new ZooKeeper(ensemble.connectString(), 30_000, event -> {});
    try {
      if (kafkaIsFirst) {
        kafka.create("/config", null, Ids.OPEN_ACL_UNSAFE, PERSISTENT);
      }
      run(0, "config apply DIR");
      run(0, "config policy /config --stages 100% --observe 1ms");

      for (String path : List.of("topics", "users", "changes")) {
        kafka.create("/config/" + path, null, Ids.OPEN_ACL_UNSAFE, PERSISTENT);
      }
      kafka.create("/config/topics/orders", KAFKA, Ids.OPEN_ACL_UNSAFE, PERSISTENT);
      kafka.setData("/config/topics/orders", KAFKA, -1);
      kafka.create(
          "/config/changes/config_change_", KAFKA, Ids.OPEN_ACL_UNSAFE, PERSISTENT_SEQUENTIAL);
      kafka.create("/config/users/alice", KAFKA, Ids.OPEN_ACL_UNSAFE, PERSISTENT);
      kafka.delete("/config/users/alice", -1);
    } finally {
      kafka.close();
    }

    assertThat(run(1, "set /config/shop.yml 2")).contains("policy");
    assertThat(run(1, "create /config/billing/new 2")).contains("policy");
    assertThat(run(0, "config policy /config --stages 100% --observe 1ms"))
        .contains("does not cover", "topics/orders");
    run(0, "config set /config/extra 1 --force");
    assertThat(run(3, "config apply DIR --prune --dry-run"))
        .contains("/config/extra")
        .doesNotContain("topics", "changes");
    run(0, "config apply DIR --prune --force");
    run(0, "config rollback /config 0");

    assertThat(run(0, "config ls"))
        .contains("/config/topics/orders", "config_change_")
        .doesNotContain("shop.yml");
    assertThat(Quorate.on(client).releases("/config").list())
        .flatMap(Release::keys)
        .containsOnly("shop.yml", "billing/limit", "extra");
    run(1, "config get /config/users/alice 1");
    run(0, "rm -r /config/topics");
  }

  @Test
  void existingValues_needAnAdoption_beforeAPolicyAndPruneCoverThem() throws Exception {
    run(0, "create -p /app/old 1");
    run(0, "create /app/same 1");
    Files.writeString(folder.resolve("same"), "1");

    assertThat(run(0, "config apply DIR --root /app --prune")).doesNotContain("old");
    assertThat(run(1, "config policy /app --stages 1"))
        .contains("written: old.", "config adopt /app");

    run(0, "config adopt /app");
    assertThat(run(3, "config apply DIR --root /app --prune --dry-run")).contains("/app/old");
    run(0, "config policy /app --stages 1");
    run(1, "create /app/new 1");
  }

  @SeededTest(4)
  void noNameAndNoMode_reachesAReaderPastAPolicyOrARollback(long seed) throws Exception {
    Random random = new Random(seed);
    Releases releases = Quorate.on(client).releases("/a/config");
    Draft draft = releases.draft();
    NAMES.subList(0, 2).forEach(name -> draft.put(name, "1".getBytes(UTF_8)));
    draft.publish();
    Map<String, String> released = seen();
    boolean hasPolicy = seed % 2 == 0;
    if (hasPolicy) {
      releases.setPolicy("", Stages.parse("1"));
    }

    for (int i = 0; i < 200; i++) {
      String path = "/a/config/" + NAMES.get(random.nextInt(NAMES.size()));
      CreateMode mode = CreateMode.values()[random.nextInt(CreateMode.values().length)];
      CreateOptions options =
          mode.hasTtl()
              ? CreateOptions.of(mode).withTtl(Duration.ofHours(1))
              : CreateOptions.of(mode);
      byte[] data = new byte[random.nextInt(2)];
      Op op =
          List.of(Op.create(path, data, options), Op.set(path, data), Op.delete(path))
              .get(random.nextInt(3));
      client.multiAsync(op).handle((done, refusal) -> true).join();
    }
    if (!hasPolicy) {
      assertThat(seen()).isNotEqualTo(released);
      // The session also owns the report of the closed reader, which is being deleted.
      client.ephemerals().stream()
          .filter(path -> path.startsWith("/a/config/"))
          .forEach(path -> client.deleteAsync(path).join());
      releases.rollbackTo(1).publish();
    }

    assertThat(seen()).isEqualTo(released);
  }

  private Map<String, String> seen() throws InterruptedException {
    try (ConfigTree tree = Quorate.on(client).configTree("/a/config").start()) {
      tree.await(EmbeddedEnsemble.WAIT_TIMEOUT);
      return tree.get().values();
    }
  }

  private String run(int expected, String line) {
    CommandRun run =
        CommandRun.of(
            ensemble.connectString(),
            Stream.of(line.split(" "))
                .map(word -> word.replace("DIR", folder.toString()))
                .toArray(String[]::new));
    assertThat(run.exitCode()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(expected);
    return run.out() + run.err();
  }
}
