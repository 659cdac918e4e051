package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Goal: a small request does not wait for the large answers of many other clients. Method: the test
 * counts the bytes that a crowd gets before a bystander is answered, so it needs no clock.
 */
class BystanderTest {
  private static final int CROWD = 100;
  private static final int LARGE_BYTES = 500_000;
  private static final ReadOp GET = new ReadOp.Get("/large");

  private final TestEnsemble ensemble = new TestEnsemble(1);
  private final List<TestClient> crowd = new ArrayList<>();
  private TestServer server;
  private TestClient bystander;

  /** The ways to get a large answer for a small request. */
  enum Attack {
    GET_DATA(client -> client.read(GET)),
    LONG_NAMES(client -> client.read(new ReadOp.Children("/wide", "", Integer.MAX_VALUE))),
    LINEARIZABLE(client -> client.read(GET, 0, true)),
    IN_A_TRANSACTION(client -> client.write(new WriteOp.Multi(List.of(new WriteOp.Read(GET))))),
    BEHIND_A_SYNC(
        client -> {
          client.post(new ClientMessage.Sync(client.nextXid()));
          client.read(GET);
        });

    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    private final Consumer<TestClient> request;

    Attack(Consumer<TestClient> request) {
      this.request = request;
    }
  }

  @BeforeEach
  void start() {
    ensemble.awaitServing();
    server = ensemble.server(1);
    bystander = TestClient.open(ensemble, server);
    bystander.write(new WriteOp.Create("/large", new byte[LARGE_BYTES], CreateMode.PERSISTENT));
    bystander.write(TestClient.create("/wide", ""));
    for (int i = 0; i < 10; i++) {
      bystander.write(TestClient.create("/wide/" + i + "n".repeat(LARGE_BYTES / 10), ""));
    }
    for (int i = 0; i < CROWD; i++) {
      crowd.add(TestClient.open(ensemble, server));
    }
  }

  private long largeAnswers() {
    return crowd.stream()
        .flatMap(client -> client.received.stream())
        .filter(message -> NativeCodec.encode(message).length >= LARGE_BYTES)
        .count();
  }

  private void ask(ToLongFunction<TestClient> request) {
    long xid = request.applyAsLong(bystander);
    while (bystander.received.stream()
        .noneMatch(message -> message instanceof ServerMessage.Response r && r.xid() == xid)) {
      server.turn();
    }
    assertThat(bystander.result(xid)).isNotInstanceOf(OpResult.Failure.class);
  }

  @ParameterizedTest
  @EnumSource
  void smallRequests_overtakeTheLargeAnswersOfACrowd(Attack attack) {
    crowd.forEach(attack.request);

    ask(client -> client.read(new ReadOp.Get("/wide")));
    ask(client -> client.write(TestClient.set("/wide", "x")));

    assertThat(largeAnswers()).isLessThan(CROWD / 3);
    ensemble.settle();
    assertThat(largeAnswers()).isEqualTo(CROWD);
  }

  @Test
  void readsOfAZnodeThatGrowsWhileTheyWait_areLimited() {
    server.holdDisk(true);
    bystander.write(new WriteOp.SetData("/wide", new byte[LARGE_BYTES], -1));
    ensemble.settle();
    for (TestClient client : crowd) {
      client.write(TestClient.set("/large", ""));
      for (int i = 0; i < 3; i++) {
        client.read(new ReadOp.Get("/wide"));
      }
    }
    ensemble.settle();
    server.holdDisk(false);
    ensemble.settle();

    assertThat(largeAnswers()).isBetween(1L, 2L * CROWD);
  }
}
