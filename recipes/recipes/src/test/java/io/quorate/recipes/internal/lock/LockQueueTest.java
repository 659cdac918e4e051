package io.quorate.recipes.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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

  @Test
  void requestWithoutAnAlias_isNotFound() {
    List<String> names =
        List.of("lock-0000000000", "zk.__lock__0000000001", "zk.__WRIT__0000000002");

    assertThat(LockQueue.of(names).find(names.get(0))).isNotNull();
    assertThat(LockQueue.of(names.subList(0, 2)).find(names.get(0))).isNull();
  }
}
