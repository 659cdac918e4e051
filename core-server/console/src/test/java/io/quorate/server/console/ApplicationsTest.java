package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Traffic;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.server.transport.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Goal: the page of an application is right, whatever other clients do. */
class ApplicationsTest extends ConsoleFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void clientWithTheSameName_cannotMoveAProcessToAnotherApplication() throws InterruptedException {
    start(1);
    connect("ledger on vm").config("/config/b", Codec.TEXT).initially("1").start();
    Quorate stranger = connect("ledger on vm");
    stranger.identify("other", Map.of());
    stranger.config("/config/a", Codec.TEXT).initially("1").start();

    for (String name : List.of("ledger", "other")) {
      Await.until(
          "a reader", () -> get("application?name=" + name).at("/processes/0/readers").size() == 1);
    }
    assertThat(get("application?name=ledger").at("/processes/0/readers/0/path").asText())
        .isEqualTo("/config/b");
  }

  @Test
  void applicationWithoutProcesses_isListedWithItsService() throws InterruptedException {
    start(1);
    byte[] instance = ServiceZnodes.data("ledger", Instance.at("a", 80), "");
    connect("tool")
        .client()
        .create("/services/ledger/a:80", instance, CreateOptions.DEFAULT.withParents());

    assertThat(each(get("applications").path("applications"), "/name")).contains("ledger");
    assertThat(get("application?name=ledger").at("/services/0/path").asText())
        .isEqualTo("/services/ledger");
  }

  @Test
  void manyLocks_hideNoService_andALockAtTheRootBreaksNoView() throws InterruptedException {
    start(1);
    Quorate app = connect("shop on n1");
    app.client().create("/lock-", null, CreateMode.EPHEMERAL_SEQUENTIAL);
    for (int i = 0; i < 201; i++) {
      app.lock("/locks/" + i).acquire();
    }
    app.register("cart", Instance.at("a", 80)).start().await(TIMEOUT);

    assertThat(get("application?name=shop").at("/services/0/path").asText())
        .isEqualTo("/services/cart");
    assertThat(get("application?name=shop").path("gaps")).isNotEmpty();
    assertThat(get("summary").at("/tallies/SERVICE/recipes").asInt()).isOne();
  }

  @Test
  void drain_hasItsOwnTime_andOnlyInstancesMakeEvents() throws InterruptedException {
    start(1);
    Quorate app = connect("shop on n1");
    QuorateClient client = app.client();
    app.register("shop", Instance.at("a", 80).id("a")).start().await(TIMEOUT);
    long registered =
        get("application?name=shop").at("/services/0/instances/0/sinceMillis").asLong();
    app.lock("/locks/services/x").acquire().close();
    client.create("/other/services/shop/a.yml", bytes("a: 1"), CreateOptions.DEFAULT.withParents());
    client.delete("/other/services/shop/a.yml");
    Await.until(
        "a later time", () -> client.setAsync("/other", null).join().mtimeMillis() > registered);

    client.join(new Traffic(client, "/services/shop", "ann").drain("a", "dump"));

    assertThat(get("application?name=shop").at("/services/0/instances/0/sinceMillis").asLong())
        .isGreaterThan(registered);
    assertThat(each(get("changes?traffic=events").path("rows"), "/event"))
        .containsExactly("a: drained by ann: dump", "a has registered");
  }
}
