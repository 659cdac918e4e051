package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ClusterId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: checks the effects of a start and of a founding, and the reasons given when they are
 * refused.
 */
class ReplicaStartTest {
  private static final long SEED = 3;
  private static final Membership ONE =
      new Membership(0, List.of(new EnsembleMember(1, true, 0, "a", 1)));
  private static final Membership THREE =
      new Membership(
          0,
          List.of(
              new EnsembleMember(1, true, 0, "a", 1),
              new EnsembleMember(2, true, 0, "b", 2),
              new EnsembleMember(3, true, 0, "c", 3)));
  private static final Membership OTHER =
      new Membership(
          0,
          List.of(
              new EnsembleMember(1, true, 0, "a", 1),
              new EnsembleMember(2, true, 0, "b", 2),
              new EnsembleMember(3, false, 0, "elsewhere", 3)));

  /** The time of epoch 1. */
  private static final long NOW = ClusterId.ORIGIN_MILLIS + 1_000;

  private static Replica replica(int id, Membership configured) {
    return new Replica(
        new ReplicaConfigBuilder(id, configured).build(), new TestEnsemble.SeededRandom(SEED));
  }

  private static List<Effect> start(Replica replica, Recovered recovered) {
    return replica.step(new Input.Start(recovered), 0, NOW);
  }

  private static Recovered empty() {
    return new Recovered(null, null, new LogIdentifiers(0, 0), List.of(), List.of(), 0);
  }

  @Test
  void emptyDisk_waitsUnfounded() {
    Replica replica = replica(1, THREE);
    assertThat(start(replica, empty()))
        .containsExactly(
            new Effect.Connect(THREE.members().subList(1, 3)),
            new Effect.RoleChanged(
                new ReplicaStatus(
                    1, ReplicaStatus.Role.UNFOUNDED, EnsembleMember.NOBODY, 0, false, 0, 0, 0),
                "started"));
    assertThat(replica.whyNotServing())
        .isEqualTo("has not joined an ensemble yet, and cannot reach voters [2, 3]");
  }

  @Test
  void founding_isNeverTakenForLostData() {
    TestEnsemble ensemble = new TestEnsemble(3, SEED, config -> config);
    Set<String> reasons = new TreeSet<>();
    List.of(1, 2, 3).forEach(ensemble::start);
    while (ensemble.nodes().stream().anyMatch(node -> !node.replica().status().serving())) {
      for (TestNode node : ensemble.nodes()) {
        reasons.add(String.valueOf(node.replica().whyNotServing()));
      }
      boolean busy = false;
      for (int id = 1; id <= 3 && !busy; id++) {
        busy = ensemble.complete(id) || ensemble.store(id);
      }
      if (!busy && !ensemble.deliverable().isEmpty()) {
        ensemble.deliver(ensemble.deliverable().get(0));
      } else if (!busy) {
        ensemble.tick(10);
      }
    }

    assertThat(reasons).contains("founds the ensemble");
    assertThat(reasons).noneMatch(reason -> reason.contains("lost"));
  }

  @Test
  void linkUp_saysHelloFirst() {
    Replica replica = replica(2, THREE);
    start(replica, empty());
    assertThat(replica.step(new Input.PeerUp(1), 1, 0))
        .containsExactly(new Effect.Send(1, new Message.Hello(0, 0, List.of(), false, 0, THREE)));
  }

  @Test
  void foundingOffer_isGrantedOnlyAfterTheIdentityIsDurable() {
    Replica replica = replica(2, THREE);
    start(replica, empty());
    replica.step(new Input.PeerUp(1), 1, 0);
    List<Effect> offered =
        replica.step(new Input.Receive(1, new Message.FoundingOffer(77, THREE)), 2, 0);
    assertThat(offered).hasSize(1);
    Effect.SaveHardState save = (Effect.SaveHardState) offered.get(0);
    long incarnation = save.hardState().incarnation();
    assertThat(incarnation).isNotZero();
    assertThat(save.hardState()).isEqualTo(new HardState(77, incarnation, 0, 0, null));
    assertThat(replica.step(new Input.HardStateSaved(), 3, 0))
        .containsExactly(
            new Effect.Send(1, new Message.Hello(77, incarnation, List.of(), false, 0, THREE)),
            new Effect.Send(1, new Message.FoundingGrant(77, incarnation)));
  }

  @Test
  void differentConfigurations_preventTheFoundingAndShowBothLists() {
    Replica replica = replica(1, THREE);
    start(replica, empty());
    replica.step(new Input.PeerUp(3), 1, 0);
    List<Effect> effects =
        replica.step(
            new Input.Receive(3, new Message.Hello(0, 0, List.of(), false, 0, OTHER)), 2, 0);
    String difference =
        "the configured servers differ: here [1=a:1, 2=b:2, 3=c:3], at server 3 [1=a:1, 2=b:2,"
            + " 3=elsewhere:3 (observer)]";
    assertThat(effects).containsExactly(new Effect.Notice(difference, true));
    assertThat(replica.whyNotServing()).isEqualTo(difference);
  }

  @Test
  void configurationUnlikeTheEnsemble_warnsAndKeepsTheMembers() {
    Replica replica = replica(1, THREE);
    HardState hardState = new HardState(77, 5, 4, 1, OTHER.at(1L << 32));
    List<Effect> effects =
        start(
            replica,
            new Recovered(hardState, null, new LogIdentifiers(0, 0), List.of(), List.of(), 0));
    assertThat(((Effect.Notice) effects.get(0)).text()).contains("3=c:3").contains("elsewhere:3");
    assertThat(replica.membership().isVoter(3)).isFalse();
    assertThat(effects)
        .as("the configured addresses")
        .contains(new Effect.Connect(THREE.members().subList(1, 3)));
  }

  @Test
  void changedMembers_addTheirAddressesToTheConfiguredOnes() {
    Replica replica = replica(1, THREE);
    EnsembleMember removed = new EnsembleMember(9, false, 0, "former", 9);
    Membership changed = new Membership(1L << 32, OTHER.members(), true, List.of(removed));
    List<Effect> effects =
        start(
            replica,
            new Recovered(
                new HardState(77, 5, 4, 1, changed),
                null,
                new LogIdentifiers(0, 0),
                List.of(),
                List.of(),
                0));
    assertThat(((Effect.Connect) effects.get(1)).peers())
        .contains(THREE.member(3), OTHER.member(3), removed);
  }

  @Test
  void damagedEntryOfASingleServer_haltsAndSaysWhere() {
    Replica replica = replica(1, ONE);
    List<Effect> effects = start(replica, withDamage(null));
    assertThat(effects).hasSize(1);
    assertThat(((Effect.Halt) effects.get(0)).reason())
        .contains("no other server")
        .contains("segment 1 at 4096");
  }

  /** The snapshot ends at the damaged entry or after it, so nothing is lost. */
  @ParameterizedTest
  @CsvSource({"1, 6", "2, 7"})
  void damagedEntryThatTheSnapshotCovers_doesNotStopASingleServer(int counter, long hash) {
    SnapshotMeta snapshot =
        new SnapshotMeta(77, (1L << 32) + counter, hash, 0, List.of(), ONE.at(1L << 32), 1, 0);
    assertThat(start(replica(1, ONE), withDamage(snapshot)))
        .doesNotHaveAnyElementsOfTypes(Effect.Halt.class);
  }

  @Test
  void damagedEntryAfterTheSnapshot_stopsASingleServer() {
    SnapshotMeta snapshot = new SnapshotMeta(77, 1L << 32, 5, 0, List.of(), ONE.at(1L << 32), 1, 0);
    assertThat(start(replica(1, ONE), withDamage(snapshot)))
        .hasAtLeastOneElementOfType(Effect.Halt.class);
  }

  @Test
  void damagedEntry_keepsFromStandingAndSaysWhere() {
    Replica replica = replica(1, THREE);
    List<Effect> effects = start(replica, withDamage(null));
    assertThat(effects)
        .first()
        .isInstanceOfSatisfying(
            Effect.Notice.class,
            notice -> {
              assertThat(notice.urgent()).isTrue();
              assertThat(notice.text()).contains("0x100000001").contains("segment 1 at 4096");
            });
    assertThat(replica.whyNotServing())
        .contains("does not stand for election")
        .contains("0x100000001");
    assertThat(replica.status().durableZxid()).isEqualTo(1L << 32);
  }

  private static Recovered withDamage(@Nullable SnapshotMeta snapshot) {
    LogIdentifiers log = new LogIdentifiers(0, 0);
    log.append(1L << 32, 5);
    log.append((1L << 32) + 1, 6);
    log.append((1L << 32) + 2, 7);
    Recovered.Hole hole = new Recovered.Hole((1L << 32) + 1, "segment 1 at 4096", "checksum");
    return new Recovered(
        new HardState(77, 5, 4, 1, null), snapshot, log, List.of(hole), List.of(), 0);
  }

  @Test
  void logWithoutIdentity_halts() {
    LogIdentifiers log = new LogIdentifiers(0, 0);
    log.append(1L << 32, 5);
    Replica replica = replica(1, THREE);
    List<Effect> effects = start(replica, new Recovered(null, null, log, List.of(), List.of(), 0));
    assertThat(effects).hasSize(1);
    assertThat(((Effect.Halt) effects.get(0)).reason()).contains("no valid identity record");
  }

  @Test
  void singleServer_foundsItselfEffectByEffect() {
    Replica replica = replica(1, ONE);
    Effect.SaveHardState identity = (Effect.SaveHardState) start(replica, empty()).get(0);
    List<Effect> stood = replica.step(new Input.HardStateSaved(), 1, NOW);
    Effect.SaveHardState vote = (Effect.SaveHardState) stood.get(0);
    assertThat(vote.hardState().epoch()).isEqualTo(1);
    assertThat(vote.hardState().votedFor()).isEqualTo(1);
    List<Effect> won = replica.step(new Input.HardStateSaved(), 2, NOW + 234);
    Effect.Append append = (Effect.Append) won.get(0);
    LogEntry record = append.entries().get(0);
    assertThat(record.zxid()).isEqualTo(1L << 32);
    assertThat(record.timeMillis()).isEqualTo(NOW + 234);
    EpochRecord payload = EpochRecord.decode(record.payload());
    assertThat(payload.clusterId()).isEqualTo(identity.hardState().clusterId());
    assertThat(payload.leaderId()).isEqualTo(1);
    assertThat(payload.founding())
        .isEqualTo(ONE.withIncarnation(1, identity.hardState().incarnation()));
    assertThat(replica.status().serving()).isFalse();
    List<Effect> durable = replica.step(new Input.Appended(record.zxid()), 3, NOW + 235);
    assertThat(durable).contains(new Effect.Deliver(List.of(record)));
    assertThat(replica.status().serving()).isTrue();
  }
}
