package io.quorate.server.watch;

import static io.quorate.data.internal.WatchEvent.Type.NODE_CHILDREN_CHANGED;
import static io.quorate.data.internal.WatchEvent.Type.NODE_CREATED;
import static io.quorate.data.internal.WatchEvent.Type.NODE_DATA_CHANGED;
import static io.quorate.data.internal.WatchEvent.Type.NODE_DELETED;
import static io.quorate.data.internal.WatchKind.PERSISTENT_RECURSIVE;
import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.protocol.message.ServerMessage.Fired;
import io.quorate.seeds.SeededTest;
import io.quorate.server.tree.AppliedChange;
import io.quorate.server.watch.WatchRegistry.Firing;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which watches receive each change, how often and in which order. */
class WatchRegistryTest {
  private final WatchRegistry registry = new WatchRegistry(1_000, (connection, acl) -> true);

  private List<Firing> fire(WatchEvent.Type type, String path) {
    return Firings.of(registry, List.of(new AppliedChange(type, path, 9, Acl.OPEN)));
  }

  @ParameterizedTest
  @CsvSource({
    "DATA,       NODE_CREATED,          false",
    "DATA,       NODE_DELETED,          true",
    "DATA,       NODE_DATA_CHANGED,     true",
    "DATA,       NODE_CHILDREN_CHANGED, false",
    "EXIST,      NODE_CREATED,          true",
    "EXIST,      NODE_DELETED,          true",
    "EXIST,      NODE_DATA_CHANGED,     true",
    "EXIST,      NODE_CHILDREN_CHANGED, false",
    "CHILDREN,   NODE_CREATED,          false",
    "CHILDREN,   NODE_DELETED,          true",
    "CHILDREN,   NODE_DATA_CHANGED,     false",
    "CHILDREN,   NODE_CHILDREN_CHANGED, true",
    "PERSISTENT, NODE_CREATED,          true",
    "PERSISTENT, NODE_DELETED,          true",
    "PERSISTENT, NODE_DATA_CHANGED,     true",
    "PERSISTENT, NODE_CHILDREN_CHANGED, true",
    "PERSISTENT_RECURSIVE, NODE_CREATED,          true",
    "PERSISTENT_RECURSIVE, NODE_DELETED,          true",
    "PERSISTENT_RECURSIVE, NODE_DATA_CHANGED,     true",
    "PERSISTENT_RECURSIVE, NODE_CHILDREN_CHANGED, false",
  })
  void watch_firesOnItsChanges_andGoesIfOneShot(
      WatchKind kind, WatchEvent.Type type, boolean fires) {
    registry.add(1, 7, "/a", kind);
    assertThat(fire(type, "/b")).isEmpty();
    assertThat(fire(type, "/a/x")).hasSize(kind == PERSISTENT_RECURSIVE && fires ? 1 : 0);
    assertThat(fire(type, "/ab")).isEmpty();
    assertThat(fire(type, "/")).isEmpty();
    List<Firing> wanted =
        fires ? List.of(new Firing(1, List.of(new Fired(7, type, "/a")), false)) : List.of();
    assertThat(fire(type, "/a")).isEqualTo(wanted);
    boolean stays = !fires || !kind.isOneShot();
    assertThat(registry.count()).isEqualTo(stays ? 1 : 0);
    assertThat(registry.pathCount() + registry.holderCount()).isEqualTo(stays ? 2 : 0);
    assertThat(fire(type, "/a")).isEqualTo(kind.isOneShot() ? List.of() : wanted);
  }

  @Test
  void firings_comeByConnection_thenInOrderOfChangesAndRegistration() {
    registry.add(5, 1, "/a", WatchKind.PERSISTENT);
    registry.add(2, 9, "/a", WatchKind.DATA);
    registry.add(2, 3, "/a", WatchKind.PERSISTENT);
    registry.add(2, 4, "/", WatchKind.CHILDREN);
    assertThat(
            Firings.of(
                registry,
                List.of(
                    new AppliedChange(NODE_CHILDREN_CHANGED, "/", 9, Acl.OPEN),
                    new AppliedChange(NODE_DATA_CHANGED, "/a", 9, Acl.OPEN),
                    new AppliedChange(NODE_DELETED, "/a", 9, Acl.OPEN),
                    new AppliedChange(NODE_CHILDREN_CHANGED, "/", 9, Acl.OPEN))))
        .containsExactly(
            new Firing(
                2,
                List.of(
                    new Fired(4, NODE_CHILDREN_CHANGED, "/"),
                    new Fired(9, NODE_DATA_CHANGED, "/a"),
                    new Fired(3, NODE_DATA_CHANGED, "/a"),
                    new Fired(3, NODE_DELETED, "/a")),
                false),
            new Firing(
                5,
                List.of(new Fired(1, NODE_DATA_CHANGED, "/a"), new Fired(1, NODE_DELETED, "/a")),
                false));
    assertThat(registry.count()).isEqualTo(2);
  }

  @Test
  void recursiveWatches_hearOfEverythingBelow_fromThePathUpwards() {
    registry.add(1, 1, "/", PERSISTENT_RECURSIVE);
    registry.add(1, 2, "/a", PERSISTENT_RECURSIVE);
    registry.add(1, 3, "/a/b/c", WatchKind.PERSISTENT);
    assertThat(fire(NODE_CREATED, "/a/b/c"))
        .containsExactly(
            new Firing(
                1,
                List.of(
                    new Fired(3, NODE_CREATED, "/a/b/c"),
                    new Fired(2, NODE_CREATED, "/a/b/c"),
                    new Fired(1, NODE_CREATED, "/a/b/c")),
                false));
    assertThat(fire(NODE_DELETED, "/"))
        .containsExactly(new Firing(1, List.of(new Fired(1, NODE_DELETED, "/")), false));
    registry.remove(1, 1);
    assertThat(fire(NODE_DATA_CHANGED, "/b")).isEmpty();
    registry.dropConnection(1);
    assertThat(registry.count() + registry.pathCount() + registry.holderCount()).isZero();
  }

  private static final List<Acl> SECRET =
      List.of(new Acl(Acl.READ, new Identity("digest", "ann:h")));

  @Test
  void changeOfAZnodeThatMayNotBeRead_isNotTold_andUsesUpNoOneShotWatch() {
    WatchRegistry filtered =
        new WatchRegistry(1_000, (connection, acl) -> connection == 2 || acl.equals(Acl.OPEN));
    for (long connection = 1; connection <= 2; connection++) {
      filtered.add(connection, 1, "/a", WatchKind.DATA);
      filtered.add(connection, 2, "/a", WatchKind.CHILDREN);
      filtered.add(connection, 3, "/a", WatchKind.PERSISTENT);
      filtered.add(connection, 4, "/", PERSISTENT_RECURSIVE);
    }
    assertThat(
            Firings.of(
                filtered,
                List.of(
                    new AppliedChange(NODE_DATA_CHANGED, "/a", 9, SECRET),
                    new AppliedChange(NODE_CHILDREN_CHANGED, "/a", 9, Acl.OPEN))))
        .containsExactly(
            new Firing(
                1,
                List.of(
                    new Fired(2, NODE_CHILDREN_CHANGED, "/a"),
                    new Fired(3, NODE_CHILDREN_CHANGED, "/a")),
                false),
            new Firing(
                2,
                List.of(
                    new Fired(1, NODE_DATA_CHANGED, "/a"),
                    new Fired(3, NODE_DATA_CHANGED, "/a"),
                    new Fired(4, NODE_DATA_CHANGED, "/a"),
                    new Fired(2, NODE_CHILDREN_CHANGED, "/a"),
                    new Fired(3, NODE_CHILDREN_CHANGED, "/a")),
                false));
    assertThat(filtered.watchesOf(1)).hasSize(3);
    assertThat(filtered.watchesOf(2)).hasSize(2);
    // The watch fires for the first change that the client may read.
    assertThat(
            Firings.of(filtered, List.of(new AppliedChange(NODE_DELETED, "/a", 10, Acl.OPEN)))
                .get(0))
        .isEqualTo(
            new Firing(
                1,
                List.of(
                    new Fired(1, NODE_DELETED, "/a"),
                    new Fired(3, NODE_DELETED, "/a"),
                    new Fired(4, NODE_DELETED, "/a")),
                false));
  }

  @Test
  void memoryOfWatches_isCountedWithTheirPaths_untilTheyAreGone() {
    registry.add(1, 1, "/a", WatchKind.DATA);
    long small = registry.bytes();
    registry.add(1, 2, "/" + "x".repeat(4_000), WatchKind.PERSISTENT);
    registry.add(2, 1, "/a", WatchKind.PERSISTENT);

    assertThat(registry.bytesOf(1)).isGreaterThan(small + 8_000);
    assertThat(registry.bytes()).isEqualTo(registry.bytesOf(1) + registry.bytesOf(2));

    fire(NODE_DELETED, "/a");
    assertThat(registry.remove(1, 2)).isTrue();
    assertThat(registry.remove(1, 2)).isFalse();
    assertThat(registry.bytesOf(1)).isZero();
    registry.dropConnection(2);
    assertThat(registry.bytes()).isZero();
  }

  @Test
  void watchesThatChangeBetweenTwoSlices_doNotFire_andHideNoOthers() {
    int watches = 5;
    for (int done = 1; done <= watches; done++) {
      for (int removedBits = 0; removedBits < 1 << watches; removedBits++) {
        for (int id = 0; id < watches; id++) {
          registry.add(1, id, "/a", WatchKind.PERSISTENT);
        }
        registry.begin(List.of(new AppliedChange(NODE_DATA_CHANGED, "/a", 9, Acl.OPEN)));
        registry.fireSome(done);
        List<Long> kept = new ArrayList<>();
        for (long id = 0; id < watches; id++) {
          if ((removedBits >> id & 1) == 0) {
            kept.add(id);
          } else {
            registry.add(1, id, "/a", WatchKind.PERSISTENT); // replaces the watch
          }
        }

        registry.fireSome(Integer.MAX_VALUE);

        Firing firing = registry.takeFiring();
        List<Fired> fired = firing == null ? List.of() : firing.fired();
        assertThat(fired).extracting(Fired::watchId).isEqualTo(kept);
        registry.dropConnection(1);
        assertThat(registry.pathCount() + registry.holderCount()).isZero();
      }
    }
  }

  @Test
  void sameIdAgain_replacesTheWatch() {
    for (int i = 0; i < 10; i++) {
      registry.add(1, 1, "/a" + i, WatchKind.DATA);
    }
    assertThat(registry.count()).isEqualTo(1);
    assertThat(registry.pathCount() + registry.holderCount()).isEqualTo(2);
    assertThat(fire(NODE_DELETED, "/a8")).isEmpty();
    assertThat(fire(NODE_DELETED, "/a9")).hasSize(1);
  }

  @Test
  void droppedConnection_leavesNothing() {
    registry.add(1, 1, "/a", WatchKind.DATA);
    registry.add(1, 2, "/b", WatchKind.PERSISTENT);
    registry.add(2, 1, "/a", WatchKind.EXIST);
    registry.dropConnection(1);
    registry.dropConnection(1);
    assertThat(registry.count()).isEqualTo(1);
    assertThat(fire(NODE_CREATED, "/a")).extracting(Firing::connectionId).containsExactly(2L);
    assertThat(registry.pathCount() + registry.holderCount()).isZero();
  }

  /** Compares the registry with a plain list of watches. */
  @SeededTest(100)
  void randomUse_doesWhatAListWouldDo(long seed) {
    record Watch(long connection, long id, String path, WatchKind kind) {}
    Random random = new Random(seed);
    WatchRegistry subject = new WatchRegistry(1_000, (connection, acl) -> true);
    List<Watch> twin = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      long connection = random.nextInt(4);
      long id = random.nextInt(6);
      String path = "/" + random.nextInt(4);
      switch (random.nextInt(6)) {
        case 0 -> {
          subject.dropConnection(connection);
          twin.removeIf(watch -> watch.connection == connection);
        }
        case 1 -> {
          subject.remove(connection, id);
          twin.removeIf(watch -> watch.connection == connection && watch.id == id);
        }
        case 2, 3, 4 -> {
          WatchKind kind = WatchKind.values()[random.nextInt(WatchKind.values().length)];
          subject.add(connection, id, path, kind);
          twin.removeIf(watch -> watch.connection == connection && watch.id == id);
          twin.add(new Watch(connection, id, path, kind));
        }
        default -> {
          TreeMap<Long, List<Fired>> wanted = new TreeMap<>();
          List<Watch> exactFirst = new ArrayList<>(twin);
          exactFirst.sort(comparing(watch -> watch.kind == PERSISTENT_RECURSIVE)); // stable
          for (Watch watch : exactFirst) {
            if (watch.path.equals(path)) {
              wanted
                  .computeIfAbsent(watch.connection, key -> new ArrayList<>())
                  .add(new Fired(watch.id, NODE_DELETED, path));
              if (watch.kind.isOneShot()) {
                twin.remove(watch);
              }
            }
          }
          List<Firing> firings = new ArrayList<>();
          wanted.forEach((key, fired) -> firings.add(new Firing(key, fired, false)));
          assertThat(
                  Firings.of(subject, List.of(new AppliedChange(NODE_DELETED, path, i, Acl.OPEN))))
              .isEqualTo(firings);
        }
      }
      assertThat(subject.count()).isEqualTo(twin.size());
      long paths =
          twin.stream()
              .map(watch -> watch.path + (watch.kind == PERSISTENT_RECURSIVE ? " and below" : ""))
              .distinct()
              .count();
      long connections = twin.stream().map(Watch::connection).distinct().count();
      assertThat(subject.pathCount() + subject.holderCount())
          .isEqualTo((int) (paths + connections));
    }
  }
}
