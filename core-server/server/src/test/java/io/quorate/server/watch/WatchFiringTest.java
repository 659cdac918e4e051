package io.quorate.server.watch;

import static io.quorate.data.internal.WatchEvent.Type.NODE_CREATED;
import static io.quorate.data.internal.WatchEvent.Type.NODE_DATA_CHANGED;
import static io.quorate.data.internal.WatchEvent.Type.NODE_DELETED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.internal.WatchKind;
import io.quorate.protocol.message.ClientMessage.Registration;
import io.quorate.protocol.message.ServerMessage.Events;
import io.quorate.seeds.SeededTest;
import io.quorate.server.tree.AppliedChange;
import io.quorate.server.watch.WatchRegistry.Firing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests firing in slices, while watches and connections are added and removed between the slices.
 */
class WatchFiringTest {
  private static final List<String> PATHS = List.of("/", "/a", "/a/b", "/a/b/c", "/d");

  private static WatchRegistry registry() {
    return new WatchRegistry(1_000_000, (connection, acl) -> true);
  }

  private static TreeMap<Long, List<String>> taken(WatchRegistry registry) {
    TreeMap<Long, List<String>> heard = new TreeMap<>();
    for (Firing next = registry.takeFiring(); next != null; next = registry.takeFiring()) {
      assertThat(heard).as("one frame a connection").doesNotContainKey(next.connectionId());
      List<String> of = new ArrayList<>();
      next.fired().forEach(fired -> of.add(fired.watchId() + " " + fired));
      heard.put(next.connectionId(), of);
    }
    return heard;
  }

  /**
   * Compares a registry that fires in slices and is modified in between with one that fires in one
   * go. Unmodified watches get the same events. Removed and newly added watches get none.
   */
  @SeededTest(500)
  void slicedFiring_tellsTheSame_whateverComesAndGoesMeanwhile(long seed) {
    Random random = new Random(seed);
    WatchRegistry subject = registry();
    WatchRegistry twin = registry();
    TreeMap<Long, Set<Long>> held = new TreeMap<>();
    for (int i = 0; i < 40; i++) {
      long connection = random.nextInt(6);
      long id = random.nextInt(8);
      String path = PATHS.get(random.nextInt(PATHS.size()));
      WatchKind kind = WatchKind.values()[random.nextInt(WatchKind.values().length)];
      subject.add(connection, id, path, kind);
      twin.add(connection, id, path, kind);
      held.computeIfAbsent(connection, key -> new LinkedHashSet<>()).add(id);
    }
    List<AppliedChange> changes = new ArrayList<>();
    for (int i = 1 + random.nextInt(6); i > 0; i--) {
      changes.add(
          new AppliedChange(
              List.of(NODE_CREATED, NODE_DATA_CHANGED, NODE_DELETED).get(random.nextInt(3)),
              PATHS.get(random.nextInt(PATHS.size())),
              9,
              Acl.OPEN));
    }
    TreeMap<Long, List<String>> wanted = new TreeMap<>();
    Firings.of(twin, changes)
        .forEach(
            firing -> {
              List<String> of = new ArrayList<>();
              firing.fired().forEach(fired -> of.add(fired.watchId() + " " + fired));
              wanted.put(firing.connectionId(), of);
            });
    Set<Long> dropped = new LinkedHashSet<>();
    TreeMap<Long, Set<Long>> disturbed = new TreeMap<>();
    subject.begin(changes);
    while (subject.fireSome(1 + random.nextInt(3))) {
      long connection = random.nextInt(6);
      long id = random.nextInt(8);
      switch (random.nextInt(12)) {
        case 0 -> {
          subject.dropConnection(connection);
          dropped.add(connection);
        }
        case 1 -> {
          subject.remove(connection, id);
          disturbed.computeIfAbsent(connection, key -> new LinkedHashSet<>()).add(id);
        }
        case 2 -> {
          subject.add(connection, id, "/a", WatchKind.PERSISTENT);
          disturbed.computeIfAbsent(connection, key -> new LinkedHashSet<>()).add(id);
        }
        default -> {}
      }
    }
    dropped.forEach(wanted::remove);
    disturbed.forEach(
        (connection, ids) -> {
          List<String> of = wanted.get(connection);
          if (of != null) {
            of.removeIf(fired -> ids.contains(Long.parseLong(fired.split(" ")[0])));
            if (of.isEmpty()) {
              wanted.remove(connection);
            }
          }
        });
    assertThat(taken(subject)).isEqualTo(wanted);
    for (long connection = 0; connection < 6; connection++) {
      subject.dropConnection(connection);
    }
    assertThat(subject.count() + subject.pathCount() + subject.holderCount()).isZero();
  }

  @Test
  void connectionThatEndsBetweenFiringAndTelling_isNotTold() {
    WatchRegistry registry = registry();
    registry.add(1, 1, "/a", WatchKind.DATA);
    registry.add(2, 1, "/a", WatchKind.DATA);
    registry.begin(List.of(new AppliedChange(NODE_DELETED, "/a", 9, Acl.OPEN)));
    assertThat(registry.fireSome(100)).isFalse();
    registry.dropConnection(1);
    assertThat(taken(registry)).containsOnlyKeys(2L);
    assertThat(registry.count() + registry.pathCount() + registry.holderCount()).isZero();
  }

  /** Three connections get four changes each, but at most eleven firings are kept. */
  @Test
  void entryThatFiresMoreThanIsKept_cutsWhoComesToTheLimit_andTheOthersHearAll() {
    WatchRegistry registry = new WatchRegistry(11, (connection, acl) -> true);
    for (int entry = 0; entry < 2; entry++) {
      for (long connection = 1; connection <= 3; connection++) { // a cut removes the watch
        registry.add(connection, 7, "/a", WatchKind.PERSISTENT_RECURSIVE);
      }
      List<AppliedChange> changes = new ArrayList<>();
      for (int change = 0; change < 4; change++) {
        changes.add(new AppliedChange(NODE_CREATED, "/a/" + change, 9, Acl.OPEN));
      }
      List<Firing> firings = Firings.of(registry, changes);
      assertThat(firings).extracting(Firing::cut).containsExactly(false, false, true);
      assertThat(firings).extracting(each -> each.fired().size()).containsExactly(4, 4, 0);
    }
    registry.dropConnection(3);
    List<Firing> fit =
        Firings.of(registry, List.of(new AppliedChange(NODE_CREATED, "/a/b", 10, Acl.OPEN)));
    assertThat(fit).extracting(Firing::cut).containsExactly(false, false);
  }

  @Test
  void watchesThatNeverFire_areCutBeforeTheyTakeQuadraticTime() {
    WatchRegistry registry = new WatchRegistry(1_000_000, (connection, acl) -> true);
    for (int id = 1; id <= 10_000; id++) {
      registry.add(1, id, "/a", WatchKind.CHILDREN);
    }
    registry.add(2, 1, "/a", WatchKind.PERSISTENT);

    List<Firing> firings =
        Firings.of(
            registry,
            Collections.nCopies(1_000, new AppliedChange(NODE_DATA_CHANGED, "/a", 9, Acl.OPEN)));

    assertThat(registry.overhead()).isLessThan(2 * WatchRegistry.OVERHEAD_MAX);
    assertThat(firings).extracting(Firing::cut).containsExactly(true, false);
    assertThat(firings.get(1).fired()).hasSize(1_000);
  }

  /** A single connection can exceed the limit too, for example during a replay of the history. */
  @Test
  void connectionThatHearsMoreThanIsKeptAlone_isCutAndHeldToNothing() {
    WatchRegistry registry = new WatchRegistry(3, (connection, acl) -> true);
    registry.add(1, 7, "/", WatchKind.PERSISTENT_RECURSIVE);
    List<AppliedChange> four =
        Collections.nCopies(4, new AppliedChange(NODE_CREATED, "/a", 9, Acl.OPEN));
    registry.begin(four);
    assertThat(registry.fireSome(100)).isFalse();
    registry.remove(1, 7);
    assertThat(registry.takeFiring()).isEqualTo(new Firing(1, List.of(), true));
    assertThat(registry.takeFiring()).isNull();
  }

  @Test
  void watchesOfAConnectionThatIsGone_leaveInSlicesAndNeverFire() {
    WatchRegistry registry = registry();
    for (long id = 1; id <= 1_000; id++) {
      registry.add(1, id, "/a", WatchKind.PERSISTENT);
    }
    registry.dropConnection(1);
    assertThat(registry.count()).isZero();
    assertThat(
            Firings.of(registry, List.of(new AppliedChange(NODE_DATA_CHANGED, "/a", 9, Acl.OPEN))))
        .isEmpty();
    registry.add(1, 5, "/a", WatchKind.PERSISTENT); // of another incarnation
    int slices = 1;
    while (registry.dropSome(100)) {
      slices++;
    }
    assertThat(slices).isEqualTo(10);
    assertThat(
            Firings.of(registry, List.of(new AppliedChange(NODE_DATA_CHANGED, "/a", 10, Acl.OPEN))))
        .hasSize(1);
    registry.dropConnection(1);
    assertThat(registry.count() + registry.pathCount() + registry.holderCount()).isZero();
  }

  /** A replay exactly at the limit succeeds. One more firing causes a resync. */
  @ParameterizedTest
  @CsvSource({"16384, true", "16385, false"})
  void replayOfTooManyFirings_isAResync(int changes, boolean known) {
    ChangeHistory history = new ChangeHistory(100_000, 1 << 30);
    for (int zxid = 1; zxid <= changes; zxid++) {
      history.add(zxid, List.of(new AppliedChange(NODE_DATA_CHANGED, "/a", zxid, Acl.OPEN)));
    }
    WatchReplay replay =
        new WatchReplay(
            history,
            0,
            1,
            List.of(new Registration(7, "/a", WatchKind.PERSISTENT)),
            (connection, acl) -> true);
    while (replay.advance(100)) {
      // in slices
    }
    assertThat(replay.isKnown()).isEqualTo(known);
    if (known) {
      assertThat(replay.missed()).hasSize(changes);
      assertThat(replay.missed()).extracting(Events::zxid).startsWith(1L, 2L, 3L);
      assertThat(replay.left()).hasSize(1);
    }
  }

  /** A multi of 4,096 operations under one recursive watch, four times over the limit in all. */
  @Test
  void replayOfHugeEntries_countsFirings_notEntries() {
    ChangeHistory history = new ChangeHistory(100_000, 1 << 30);
    for (int zxid = 1; zxid <= 5; zxid++) {
      history.add(
          zxid,
          Collections.nCopies(4_096, new AppliedChange(NODE_DATA_CHANGED, "/a/b", zxid, Acl.OPEN)));
    }
    WatchReplay all = replayOfRoot(history, 0);
    assertThat(all.isKnown()).isFalse();
    WatchReplay four = replayOfRoot(history, 1);
    assertThat(four.isKnown()).isTrue();
    assertThat(four.missed()).hasSize(4).allSatisfy(e -> assertThat(e.fired()).hasSize(4_096));
  }

  private static WatchReplay replayOfRoot(ChangeHistory history, long since) {
    WatchReplay replay =
        new WatchReplay(
            history,
            since,
            1,
            List.of(new Registration(7, "/", WatchKind.PERSISTENT_RECURSIVE)),
            (connection, acl) -> true);
    while (replay.advance(7)) {
      // in slices
    }
    return replay;
  }
}
