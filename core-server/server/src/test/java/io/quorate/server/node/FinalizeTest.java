package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.members.FinalizeRequest;
import io.quorate.server.statemachine.NextBuild;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateVersions;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Only an operator raises the version of the state machine, except in a new ensemble. */
class FinalizeTest {
  private static final int SNAPSHOT_ENTRIES = 20;
  private static final int NOW = StateMachine.VERSION;
  private static final int NEXT = NextBuild.VERSION;
  private static final StateVersions OLD = StateVersions.OF_THIS_BUILD;
  private static final StateVersions NEW = NextBuild.VERSIONS;
  private static final WriteOp NEW_OPERATION = NextBuild.NEW_OPERATION;

  private TestEnsemble ensemble;

  private void found(StateVersions... builds) {
    ensemble = new TestEnsemble(List.of(builds), "snapshot.every.commands", SNAPSHOT_ENTRIES);
    ensemble.awaitServing();
  }

  private void foundAndUpgradeAll() {
    found(OLD, OLD, OLD);
    writeSome(5);
    IntStream.rangeClosed(1, 3).forEach(id -> restart(id, NEW));
  }

  private void restart(int id, StateVersions build) {
    ensemble.server(id).crash();
    ensemble.server(id).versions = build;
    ensemble.server(id).restart();
    ensemble.awaitServing();
    ensemble.run(2_000);
  }

  private List<Integer> versions() {
    return IntStream.rangeClosed(1, 3).mapToObj(id -> ensemble.server(id).stateVersion()).toList();
  }

  private TestClient open(TestServer server) {
    return TestClient.open(ensemble, server, 60_000);
  }

  private OpResult write(TestClient client, WriteOp op) {
    long xid = client.write(op);
    ensemble.await("an answer", () -> client.isAnswered(xid));
    return client.result(xid);
  }

  private void writeSome(int count) {
    TestClient client = open(ensemble.leader());
    for (int i = 0; i < count; i++) {
      write(client, new WriteOp.Create("/data-", null, CreateMode.PERSISTENT_SEQUENTIAL));
    }
  }

  private void finalizeUpgrade() {
    write(open(ensemble.follower()), FinalizeRequest.of(NEXT));
    ensemble.await("the version is raised", () -> versions().equals(List.of(NEXT, NEXT, NEXT)));
  }

  private void assertHealthy() {
    ensemble.run(500);
    for (int id = 1; id <= 3; id++) {
      assertThat(ensemble.server(id).stops).isEmpty();
      assertThat(ensemble.server(id).divergences).isEmpty();
      assertThat(ensemble.server(id).status().digest())
          .isEqualTo(ensemble.leader().status().digest());
    }
  }

  @Test
  void lastRestart_keepsTheVersion_andThePreviousBuildCanReturn() {
    foundAndUpgradeAll();
    writeSome(2 * SNAPSHOT_ENTRIES);
    assertThat(versions()).containsOnly(NOW);

    IntStream.rangeClosed(1, 3).forEach(id -> restart(id, OLD));

    assertHealthy();
  }

  @Test
  void unusedEnsemble_isNotFinalizedByItsUpgrade() {
    found(OLD, OLD, OLD);

    IntStream.rangeClosed(1, 3).forEach(id -> restart(id, NEW));
    restart(ensemble.leader().id, NEW);

    assertThat(versions()).containsOnly(NOW);
  }

  @Test
  void newOperation_isRefusedUntilTheUpgradeIsFinalized() {
    foundAndUpgradeAll();
    WriteOp multi = new WriteOp.Multi(List.of(TestClient.create("/a", ""), NEW_OPERATION));

    assertThat(write(open(ensemble.follower()), multi))
        .isEqualTo(new OpResult.Failure(ErrorCode.UNIMPLEMENTED, 1, NEXT, NOW));
    finalizeUpgrade();

    assertThat(write(open(ensemble.follower()), multi)).isInstanceOf(OpResult.MultiDone.class);
    assertHealthy();
  }

  @Test
  void refusal_isAppliedByAnOlderServer() {
    found(OLD, NEW, NEW);
    ensemble.run(500);

    assertThat(write(open(ensemble.server(2)), NEW_OPERATION))
        .isEqualTo(new OpResult.Failure(ErrorCode.UNIMPLEMENTED, 0, NEXT, NOW));

    assertHealthy();
  }

  @Test
  void request_waitsForEachMember_andEndsWithItsSession() {
    found(OLD, OLD, OLD);
    writeSome(5);
    restart(1, NEW);
    restart(2, NEW);
    TestClient operator = TestClient.open(ensemble, ensemble.server(1), 10_000);
    assertThat(write(operator, FinalizeRequest.of(NEXT))).isInstanceOf(OpResult.Created.class);
    ensemble.run(2_000);
    assertThat(versions()).as("one member is old").containsOnly(NOW);
    ensemble.server(3).crash();
    ensemble.run(3_000);
    assertThat(ensemble.server(1).stateVersion()).as("one member is absent").isEqualTo(NOW);

    operator.drop();
    ensemble.run(20_000);
    ensemble.server(3).versions = NEW;
    ensemble.server(3).restart();
    ensemble.run(3_000);

    assertThat(versions()).containsOnly(NOW);
  }

  @Test
  void request_needsTheRightsOfAChangeOfTheMembers_andMustBeEphemeral() {
    foundAndUpgradeAll();
    TestClient remote = new TestClient(ensemble, ensemble.leader(), "192.0.2.7");
    remote.send(TestClient.opening());

    assertThat(write(remote, FinalizeRequest.of(NEXT)))
        .isEqualTo(OpResult.Failure.of(ErrorCode.NO_AUTH));
    write(open(ensemble.leader()), TestClient.create(FinalizeRequest.PATH, "" + NEXT));
    ensemble.run(2_000);

    assertThat(versions()).containsOnly(NOW);
  }

  @Test
  void newEnsemble_hasTheNewestVersionBeforeItsFirstWrite() {
    found(NEW, NEW, NEW);
    TestClient client = new TestClient(ensemble, ensemble.follower());
    client.send(TestClient.opening());
    ensemble.await("a session", () -> ensemble.follower().status().sessions() == 1);

    assertThat(write(client, NEW_OPERATION)).isInstanceOf(OpResult.Created.class);
    assertThat(versions()).containsOnly(NEXT);
  }

  @Test
  void newServerThatIsAlone_hasTheNewestVersion() {
    found(NEW);

    assertThat(write(open(ensemble.leader()), NEW_OPERATION)).isInstanceOf(OpResult.Created.class);
  }

  @Test
  void olderServer_stopsAtTheEntryThatFinalizes() {
    foundAndUpgradeAll();
    finalizeUpgrade();

    TestServer old = ensemble.follower();
    old.crash();
    old.versions = OLD;
    old.restart();
    ensemble.run(2_000);

    assertThat(old.isUp()).isFalse();
    assertThat(old.stops).hasSize(1);
    assertThat(old.stops.get(0))
        .hasMessageContaining("version " + NEXT + " of the state machine is in use at")
        .hasMessageContaining("this server supports only versions up to " + NOW);
  }

  @Test
  void version_survivesSnapshotAndRestart_andAnOlderServerStopsAtTheSnapshot() {
    foundAndUpgradeAll();
    finalizeUpgrade();
    writeSome(2 * SNAPSHOT_ENTRIES);
    ensemble.run(500);
    TestServer server = ensemble.follower();
    assertThat(server.storage.newestSnapshot()).isNotZero();
    restart(server.id, NEW);
    assertThat(versions()).containsOnly(NEXT);
    assertHealthy();

    server.crash();
    server.versions = OLD;
    server.restart();
    ensemble.run(100);

    assertThat(server.stops.get(0)).hasMessageContaining("is in use at snapshot");
  }
}
