package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Created;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateDefect;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.transport.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a server with a diverged state is detected, rebuilds its state from its disk and rejoins.
 * No acknowledged write is lost. If no majority agrees, writes stop.
 *
 * <p>Method: one of three real servers applies a create with the wrong data.
 */
@Tag("slow")
class DivergedServersTest extends ServerFixture {
  private static final int BEFORE = 300;
  private static final int AFTER = 300;
  private static final String POISON = "/poison";
  private static final byte[] GOOD = {1};

  /** The data that a server stores instead of {@link #GOOD}, by server id. */
  private final Map<Integer, byte[]> defects = new ConcurrentHashMap<>();

  /** The ids of the servers that have detected a divergence. */
  private final List<Integer> diverged = new CopyOnWriteArrayList<>();

  private void start(int observers) {
    start(observers, "snapshot.every.commands", "100");
  }

  @Override
  NodeObserver observer(int id) {
    return new NodeObserver() {
      @Override
      public void commandApplied(long zxid, long timeMillis, Command command, ApplyResult result) {
        if (command instanceof Command.Write write
            && write.op() instanceof WriteOp.Create create
            && create.path().equals(POISON)) {
          byte[] data = defects.remove(id);
          if (data != null) {
            StateDefect.setData(ensemble.server(id).running(), POISON, data);
          }
        }
      }

      @Override
      public void diverged(Divergence divergence) {
        diverged.add(id);
      }
    };
  }

  private static List<CompletableFuture<Created>> create(
      QuorateClient client, int from, int count) {
    List<CompletableFuture<Created>> created = new ArrayList<>();
    for (int i = from; i < from + count; i++) {
      created.add(client.createAsync("/all/n" + i, GOOD, CreateMode.PERSISTENT));
    }
    return created;
  }

  private static void await(QuorateClient client, List<CompletableFuture<Created>> all)
      throws InterruptedException {
    for (CompletableFuture<Created> one : all) {
      client.join(one);
    }
  }

  private void assertFoundRebuiltAndRejoined(int victim) throws InterruptedException {
    QuorateClient client = client();
    client.create("/all", null);
    await(client, create(client, 0, BEFORE));
    defects.put(victim, new byte[] {2});
    List<CompletableFuture<Created>> under = create(client, BEFORE, AFTER / 2);
    client.create(POISON, GOOD);
    under.addAll(create(client, BEFORE + AFTER / 2, AFTER / 2));

    Await.until("the divergence is found", () -> !diverged.isEmpty());
    await(client, under);
    ensemble.awaitEqualStates();

    assertThat(diverged).containsExactly(victim);
    QuorateClient reader = clientOf(victim);
    assertThat(reader.get(POISON).data()).isEqualTo(GOOD);
    for (int i = 0; i < BEFORE + AFTER; i++) {
      assertThat(reader.exists("/all/n" + i)).as("n%s", i).isPresent();
    }
  }

  @Tag("smoke")
  @Test
  void followerThatDiverges_isFoundRebuiltAndRejoins() throws InterruptedException {
    start(0);
    assertFoundRebuiltAndRejoined(follower());
  }

  @Test
  void leaderThatDiverges_isFoundRebuiltAndRejoins() throws InterruptedException {
    start(0);
    assertFoundRebuiltAndRejoined(ensemble.leader());
  }

  @Test
  void observerThatDiverges_isFoundRebuiltAndRejoins() throws InterruptedException {
    start(1);
    assertFoundRebuiltAndRejoined(VOTERS + 1);
  }

  @Test
  void threeDifferentStates_stopWritesAndNotReads() throws InterruptedException {
    start(0);
    List<QuorateClient> readers = new ArrayList<>();
    for (int id = 1; id <= VOTERS; id++) {
      QuorateClient reader = clientOf(id);
      readers.add(reader);
      assertThat(reader.exists("/none")).isEmpty();
    }
    QuorateClient client = clientOf(ensemble.leader());
    client.create("/before", GOOD);
    for (int id = 1; id <= VOTERS; id++) {
      defects.put(id, new byte[] {(byte) (10 + id)});
    }
    long zxid = client.create(POISON, GOOD).stat().czxid();

    for (int id = 1; id <= VOTERS; id++) {
      int server = id;
      ensemble.await("an alarm at server " + id, () -> status(server).more().alarmZxid() != 0);
      assertThat(status(id).more().alarmZxid()).isEqualTo(zxid);
      assertThat(status(id).more().alarm()).contains("0x%x".formatted(zxid));
    }
    CompletableFuture<Created> write = client.createAsync("/while", GOOD);
    assertThatThrownBy(() -> write.get(500, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    for (QuorateClient reader : readers) {
      assertThat(reader.get("/before").data()).isEqualTo(GOOD);
    }
    assertThat(diverged).isEmpty();

    // No snapshot contains an unconfirmed state, so a restart rebuilds all states from the log.
    for (int id = 1; id <= VOTERS; id++) {
      ensemble.kill(id);
      ensemble.restart(id);
    }
    client.join(write);
    ensemble.awaitEqualStates();
    assertThat(status(ensemble.leader()).more().alarmZxid()).isZero();
  }
}
