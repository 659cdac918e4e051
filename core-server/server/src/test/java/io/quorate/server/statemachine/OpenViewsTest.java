package io.quorate.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;
import io.quorate.seeds.SeededTest;
import io.quorate.server.base.Generations;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Goal: the counted memory of open views is what they really keep, and it has a limit. */
class OpenViewsTest {
  private static final int ZNODES = 8;
  private static final int DATA_BYTES = 100_000;

  private final StateMachine machine = new StateMachine();
  private long number;

  private void write(WriteOp op) {
    long zxid = machine.appliedZxid() + 1;
    number++;
    machine.apply(zxid, zxid, UsualWrite.of(1, 1, number, number - 1, op));
  }

  private static WriteOp create(String path) {
    return new WriteOp.Create(path, new byte[DATA_BYTES], CreateMode.PERSISTENT);
  }

  private static WriteOp set(String path) {
    return new WriteOp.SetData(path, new byte[DATA_BYTES], -1);
  }

  @BeforeEach
  void createZnodes() {
    machine.apply(1, 1, new Command.OpenSession(1, 2, new byte[32], 5_000, "client"));
    for (int i = 0; i < ZNODES; i++) {
      write(create("/n" + i));
    }
  }

  /** Names each stored version of a znode. */
  private static Set<String> versions(TreeView tree) {
    Set<String> versions = new HashSet<>();
    for (int i = 0; i < ZNODES; i++) {
      FoundZnode znode = tree.at("/n" + i);
      if (znode != null) {
        versions.add(i + " " + znode.stat());
      }
    }
    return versions;
  }

  @Test
  void eachOldVersion_countsOnceWhileAnyViewSeesIt() {
    SplittableRandom random = new SplittableRandom(1);
    List<StateView> views = new ArrayList<>();
    for (int step = 0; step < 2_000; step++) {
      String path = "/n" + random.nextInt(ZNODES);
      switch (random.nextInt(8)) {
        case 0 -> write(create(path));
        case 1 -> write(new WriteOp.Delete(path, -1));
        case 2 -> write(new WriteOp.SetAcl(path, Acl.OPEN, -1));
        case 3 -> write(new WriteOp.Multi(List.of(set(path), new WriteOp.Delete("/absent", -1))));
        case 4 -> write(new WriteOp.Multi(List.of(set(path), set(path))));
        case 5 -> write(set(path));
        default -> {
          if (views.size() > random.nextInt(6)) {
            views.remove(random.nextInt(views.size())).close();
          } else {
            views.add(machine.view());
          }
        }
      }

      Set<String> old = new HashSet<>();
      views.forEach(view -> old.addAll(versions(view.tree())));
      try (StateView now = machine.view()) {
        old.removeAll(versions(now.tree()));
      }
      assertThat(machine.views().retainedBytes() / DATA_BYTES).isEqualTo(old.size());
    }
    views.forEach(StateView::close);
    assertThat(machine.views().retainedBytes()).isZero();
  }

  @Test
  void writesAfterAViewWasClosed_succeedAlthoughTheyEmptyItsPages() {
    write(create("/n0/first"));
    StateView view = machine.view();
    write(set("/n0"));
    view.close();

    write(new WriteOp.Delete("/n0/first", -1));
    write(create("/n0/second"));
    write(new WriteOp.Delete("/n0/second", -1));

    assertThat(machine.views().retainedBytes()).isZero();
  }

  @SeededTest(100)
  void closedViews_areNeverRead_andTheOpenOnesStillCount(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Generations generations = new Generations();
    List<Generations.Pin> pins = new ArrayList<>();
    int firstThatSees = random.nextInt(6);
    for (int i = 0; i < 6; i++) {
      Generations.Pin pin = generations.pin();
      boolean sees = i >= firstThatSees;
      pins.add(pin);
      generations
          .views()
          .add(
              pin,
              (key, part) -> {
                assertThat(pin.isClosed()).isFalse();
                return sees;
              });
    }
    pins.stream().filter(any -> random.nextBoolean()).forEach(Generations.Pin::close);

    generations.views().retire(new byte[0], "part", 1);

    List<Generations.Pin> seeing = pins.subList(firstThatSees, pins.size());
    while (!seeing.stream().allMatch(Generations.Pin::isClosed)) {
      assertThat(generations.views().retainedBytes()).isOne();
      pins.get(random.nextInt(pins.size())).close();
    }
    assertThat(generations.views().retainedBytes()).isZero();
  }

  @Test
  void limit_revokesOnlyTheOldestViews() {
    StateView oldest = machine.view();
    write(set("/n0"));
    write(set("/n1"));
    StateView newer = machine.view();
    write(set("/n0"));

    machine.views().limitTo(2L * DATA_BYTES);

    assertThat(oldest.pin().isRevoked()).isTrue();
    assertThat(newer.pin().isRevoked()).isFalse();
    assertThat(newer.pin().isUrgent()).isTrue();
    assertThat(machine.views().retainedBytes() / DATA_BYTES).isEqualTo(1);
    assertThat(oldest.digestAnew()).as("a reader that has not noticed").isEqualTo(oldest.digest());
  }
}
