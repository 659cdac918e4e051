package io.quorate.recipes.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.NumberRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Goal: a request that reads a part of its queue decides as it would with all of it. */
class ExtentTest {
  private static final List<String> LABELS =
      List.of("read-", "write-", "lock-", "~broken.write-", "_c_7-__WRIT__", "a1__lock__", "x-17-");

  private static final int[] ORIGINS = {0, 1_000, Integer.MAX_VALUE - 200, -1_234_567_890, -200};

  private static List<String> part(List<String> names, Extent extent, String request) {
    NumberRange numbers = extent.around(request);
    return names.stream().filter(name -> numbers == null || !numbers.excludes(name)).toList();
  }

  @Test
  void partAhead_hasEachEarlierEntry_alsoWhenTheNumbersWrap() {
    Random random = new Random(1);
    for (int round = 0; round < 50; round++) {
      List<String> names = new ArrayList<>();
      int number = ORIGINS[round % ORIGINS.length];
      for (int i = 0; i < 80; i++) {
        String name = SequentialNames.name(LABELS.get(random.nextInt(LABELS.size())), number);
        names.add(name);
        names.addAll(RequestNames.aliasesOf(name));
        number += 5 + random.nextInt(3);
      }
      LockQueue all = LockQueue.of(names);
      for (QueueEntry request : all.requests()) {
        LockQueue ahead = LockQueue.of(part(names, Extent.AHEAD, request.name()));
        assertThat(ahead.find(request.name())).isEqualTo(request);
        assertThat(ahead.before(request)).isEqualTo(all.before(request));
      }
    }
  }

  @Test
  void numberWithASign_isNeverLeftOut() {
    NumberRange numbers = new NumberRange(0, 5);

    assertThat(numbers.excludes(SequentialNames.name("write-", -1_234_567_890))).isFalse();
    assertThat(numbers.excludes(SequentialNames.name("a__lock__", -1_234_567_890))).isFalse();
    assertThat(numbers.excludes(SequentialNames.name("write-", 1_234_567_890))).isTrue();
    assertThat(numbers.excludes(".kept")).isFalse();
  }

  private static String permit(int number) {
    return SequentialNames.name(RequestNames.permits(1), number);
  }

  private static Decision decide(StoredLimit limit, long writtenZxid, Extent extent, int own) {
    List<String> names = IntStream.range(0, 300).mapToObj(ExtentTest::permit).toList();
    ZnodeStat stat = new ZnodeStat(1, writtenZxid, 1, 0, 0, 1, 0, 0, 0, 1, 300, 0);
    QueueListing listing =
        new QueueListing(
            part(names, extent, permit(own)), new Znode(limit.bytes(), stat, 1), false, extent);
    PermitPolicy policy = new PermitPolicy("/x", 1, stored -> {});
    return policy.decide(listing, new Ephemeral("/x/" + permit(own), 5, 1)).join();
  }

  @Test
  void nearPermits_proveOnlyAWait() {
    assertThat(decide(StoredLimit.of(10), 1, Extent.NEAR, 200))
        .isEqualTo(Decision.waitFor(permit(199)));
    assertThat(decide(StoredLimit.of(100), 1, Extent.NEAR, 200))
        .isEqualTo(new Decision.NeedsMore());
    assertThat(decide(StoredLimit.of(100), 1, Extent.AHEAD, 200))
        .isEqualTo(Decision.waitFor(permit(199)));
    assertThat(decide(StoredLimit.of(100), 1, Extent.AHEAD, 99))
        .isInstanceOf(Decision.Granted.class);
  }

  @Test
  void afterASmallerLimit_aGrantNeedsTheLaterRequests() {
    PermitPolicy policy = new PermitPolicy("/x", 1, stored -> {});
    Ephemeral own = new Ephemeral("/x/" + permit(0), 5, 1);
    ZnodeStat changed = new ZnodeStat(1, 9, 1, 0, 0, 1, 0, 0, 0, 1, 3, 0);
    Znode directory = new Znode(StoredLimit.of(3).changedTo(1).bytes(), changed, 9);
    List<String> later = List.of(permit(0), permit(1), permit(2));
    // A waiter has seen the smaller limit, and then the entry before it leaves.
    List<String> blocked = List.of(permit(-1), permit(0));
    assertThat(policy.decide(new QueueListing(blocked, directory, false, Extent.AHEAD), own).join())
        .isInstanceOf(Decision.Wait.class);

    assertThat(
            policy
                .decide(new QueueListing(List.of(permit(0)), directory, false, Extent.AHEAD), own)
                .join())
        .isEqualTo(new Decision.NeedsMore());
    assertThat(policy.decide(new QueueListing(later, directory, false), own).join())
        .isEqualTo(new Decision.Moved());
  }
}
