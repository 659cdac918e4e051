package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.internal.Zxid;
import io.quorate.seeds.SeededTest;
import io.quorate.server.base.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Goal: the paged identifiers behave like a plain list under any sequence of appends, truncations
 * and purges, including at page boundaries.
 */
class LogIdentifiersTest {
  /** As a list of {zxid, hash}, the base first. */
  private final List<EpochBoundary> twin = new ArrayList<>();

  private LogIdentifiers ids = new LogIdentifiers(Zxid.NONE, 0);

  @SeededTest(100)
  void appendsCutsAndPurges_likeAList(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    twin.add(new EpochBoundary(Zxid.NONE, 0));
    long epoch = 1;
    for (int step = 0; step < 30; step++) {
      int entry = random.nextInt(twin.size());
      switch (random.nextInt(5)) {
        case 0 -> {
          ids.truncateAfter(twin.get(entry).lastZxid());
          twin.subList(entry + 1, twin.size()).clear();
          epoch++;
        }
        case 1 -> {
          int upTo = Math.min(entry, random.nextInt(6_000));
          ids.purgeUpTo(twin.get(upTo).lastZxid());
          twin.subList(0, upTo).clear();
        }
        case 2 -> ids = ids.copy();
        default -> append(epoch, random.nextInt(1, random.nextBoolean() ? 9_000 : 10), random);
      }
      isLikeTheList(random);
    }
  }

  private void append(long epoch, int count, SplittableRandom random) {
    for (int i = 0; i < count; i++) {
      long last = ids.lastZxid();
      long zxid = Zxid.epoch(last) == epoch ? last + random.nextInt(1, 3) : Zxid.of(epoch, 1);
      long hash = random.nextLong();
      ids.append(zxid, hash);
      twin.add(new EpochBoundary(zxid, hash));
    }
  }

  private void isLikeTheList(SplittableRandom random) {
    EpochBoundary base = twin.get(0);
    EpochBoundary last = twin.get(twin.size() - 1);
    assertThat(ids.baseZxid()).isEqualTo(base.lastZxid());
    assertThat(ids.baseHash()).isEqualTo(base.chainHash());
    assertThat(ids.size()).isEqualTo(twin.size() - 1);
    assertThat(ids.lastZxid()).isEqualTo(last.lastZxid());
    assertThat(ids.lastHash()).isEqualTo(last.chainHash());
    for (int i = 0; i < 20; i++) {
      int at = random.nextInt(twin.size());
      EpochBoundary entry = twin.get(at);
      assertThat(ids.contains(entry.lastZxid(), entry.chainHash())).isTrue();
      assertThat(ids.contains(entry.lastZxid(), entry.chainHash() + 1)).isFalse();
      assertThat(ids.floor(entry.lastZxid())).isEqualTo(entry);
      assertThat(ids.countUpTo(entry.lastZxid())).isEqualTo(at);
      long behind = entry.lastZxid() + 1;
      boolean gap = at + 1 == twin.size() || twin.get(at + 1).lastZxid() > behind;
      if (gap) {
        assertThat(ids.floor(behind)).isEqualTo(entry);
        assertThat(ids.indexOf(behind)).isEqualTo(-at - 1);
      }
    }
    assertThat(ids.boundaries()).isEqualTo(boundariesOfTheList());
  }

  private List<EpochBoundary> boundariesOfTheList() {
    List<EpochBoundary> boundaries = new ArrayList<>();
    for (int i = 0; i < twin.size(); i++) {
      long zxid = twin.get(i).lastZxid();
      boolean ends =
          i + 1 == twin.size() || Zxid.epoch(twin.get(i + 1).lastZxid()) != Zxid.epoch(zxid);
      if (ends && zxid != Zxid.NONE) {
        boundaries.add(twin.get(i));
      }
    }
    return boundaries;
  }

  @Test
  void whatIsNoEntry_isRefused() {
    ids.append(Zxid.of(1, 1), 11);
    ids.append(Zxid.of(1, 3), 13);

    assertThatThrownBy(() -> ids.append(Zxid.of(1, 3), 14)).isInstanceOf(InvariantViolation.class);
    assertThatThrownBy(() -> ids.truncateAfter(Zxid.of(1, 2)))
        .isInstanceOf(InvariantViolation.class);
    assertThatThrownBy(() -> ids.purgeUpTo(Zxid.of(1, 2))).isInstanceOf(InvariantViolation.class);
    assertThatThrownBy(() -> ids.zxidAt(2)).isInstanceOf(InvariantViolation.class);
  }
}
