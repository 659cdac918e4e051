package io.quorate.recipes.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Goal: the names of a queue determine its holders, and what each other request waits for. */
class LockQueueTest {
  private static List<String> holders(String... names) {
    return LockQueue.of(List.of(names)).holders().stream().map(QueueEntry::name).toList();
  }

  @Test
  void names_areOrderedByNumberAcrossPrefixes() {
    assertThat(holders("read-0000000003", "write-0000000001", "write-0000000002"))
        .containsExactly("write-0000000001");
  }

  @Test
  void c22_numbersThatWrapped_comeAfterThoseBeforeTheWrap() {
    List<String> names =
        List.of("INV0000000000", "write--2147483647", "write--2147483648", "write-2147483647");

    assertThat(LockQueue.of(names).requests())
        .filteredOn(QueueEntry::isKnown)
        .extracting(QueueEntry::number)
        .containsExactly(Integer.MAX_VALUE, Integer.MIN_VALUE, Integer.MIN_VALUE + 1);
  }

  @Test
  void l17_otherNames_areNoRequests() {
    assertThat(
            holders(
                "held", "read-x", "zk.lock-0000000001", "~delay.x_0000000002", "read-0000000005"))
        .containsExactly("read-0000000005");
  }

  @Test
  void placeholder_blocksLaterRequests_butNotItsOwner() {
    for (String placeholder : List.of("~delay.5000_0000000003", "~hold.lock-0000000003")) {
      assertThat(holders("lock-0000000003", "read-0000000009", placeholder))
          .containsExactly("lock-0000000003");
      assertThat(holders("read-0000000009", placeholder)).isEmpty();
    }
    assertThat(holders("lock-0000000003", "~broken.lock-0000000003")).isEmpty();
  }

  @Test
  void otherLibrary_ignoresALockDelay_butNotOtherPlaceholders() {
    String kazoo = "1a__lock__0000000009";

    assertThat(holders(kazoo, "~delay.5000_0000000003")).containsExactly(kazoo);
    assertThat(holders(kazoo, "~hold.lock-0000000003", "~hold.zk.__lock__0000000004")).isEmpty();
  }

  /** Curator gives the read request of a writer the number of its write request. */
  @Test
  void writerOfCurator_alsoGetsItsReadLock_beforeAWaitingWriter() {
    String write = "_c_1-__WRIT__0000000003";
    String read = "_c_2-__READ__0000000003";

    assertThat(holders(write, "_c_3-__WRIT__0000000004", read, "_c_4-__READ__0000000005"))
        .containsExactlyInAnyOrder(write, read);
  }

  /** Adds the aliases of Quorate's requests. */
  private static LockQueue queue(Set<String> persistent, int limit, String... requests) {
    List<String> names = new ArrayList<>(List.of(requests));
    Stream.of(requests).map(RequestNames::aliasesOf).forEach(names::addAll);
    return LockQueue.of(names, persistent, limit);
  }

  @Test
  void persistentChild_isNoRequest_butAPersistentPlaceholderBlocks() {
    String nested = "order-0000000001";
    String placeholder = "~delay.5000_0000000001";
    String request = "lock-0000000002";

    assertThat(queue(Set.of(), 0, nested, request).grants(request)).isFalse();
    assertThat(queue(Set.of(nested), 0, nested, request).grants(request)).isTrue();
    assertThat(queue(Set.of(placeholder), 0, placeholder, request).grants(request)).isFalse();
    assertThat(queue(Set.of(), 0).grants(request)).isFalse();
  }

  @Test
  void permitsAndLocksAtOnePath_doNotWaitForEachOther() {
    LockQueue queue =
        queue(Set.of(), 2, "permits-2-0000000001", "lock-0000000002", "permits-1-0000000005");

    assertThat(queue.holders())
        .extracting(QueueEntry::name)
        .containsExactly("permits-2-0000000001", "lock-0000000002");
    assertThat(queue.only(LockQueue.Group.PERMITS).requests()).hasSize(2);
  }

  @Test
  void onlyACachedHolder_getsTimeToYield() {
    LockQueue cached = queue(Set.of(), 0, "cached-lock-0000000001", "cached-lock-0000000004");
    LockQueue plain = queue(Set.of(), 0, "lock-0000000001");

    assertThat(cached.requests())
        .map(cached::minimumWaitFor)
        .containsExactly(LockQueue.TIME_TO_YIELD, Duration.ZERO);
    assertThat(plain.requests()).map(plain::minimumWaitFor).containsExactly(Duration.ZERO);
  }

  @Test
  void participant_isOutrankedOnlyByAHigherRankBehindIt() {
    LockQueue queue =
        queue(
            Set.of(),
            0,
            RequestNames.ranked(1, true, 7) + "0000000000",
            RequestNames.ranked(2, true, 7) + "0000000005",
            RequestNames.ranked(2, true, 7) + "0000000010",
            "participant-0000000015");

    assertThat(queue.requests()).map(queue::isOutranked).containsExactly(true, false, false, false);
  }

  @Test
  void requestWithoutAnAlias_isNotFound() {
    List<String> names =
        List.of("lock-0000000000", "zk.__lock__0000000001", "zk.__WRIT__0000000002");

    assertThat(LockQueue.of(names).find(names.get(0))).isNotNull();
    assertThat(LockQueue.of(names.subList(0, 2)).find(names.get(0))).isNull();
  }
}
