package io.quorate.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.internal.WatchEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: the audit log gets each of its entries once, or learns that it was lost. */
class JournalTest {
  private static JournalEntry entry(long zxid, int bytes) {
    return new JournalEntry(
        zxid,
        zxid,
        new Actor(zxid / 7, "app", "10.0.0.7", List.of()),
        "set",
        "/a",
        List.of(),
        "ok",
        "",
        new JournalEntry.Change(
            WatchEvent.Type.NODE_DATA_CHANGED, Acl.OPEN, null, new byte[bytes], false));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 30, 500, 30_000})
  void auditedEntries_areReadOrCounted(int entriesBetweenReads) {
    Journal journal = new Journal(1 << 20);
    SplittableRandom random = new SplittableRandom(1);
    List<Long> audited = new ArrayList<>();
    int taken = 0;
    long lost = 0;
    for (long zxid = 1; zxid <= 30_000; zxid++) {
      boolean isAudited = zxid % 400 < 150; // so that whole pages have no audited entry
      journal.add(entry(zxid, random.nextInt(20_000)), isAudited);
      if (isAudited) {
        audited.add(zxid);
      }
      while (zxid % entriesBetweenReads == 0 && taken < audited.size()) {
        Journal.Unread unread = journal.takeAudited();
        assertThat(unread.lost() + unread.entries().size()).isPositive();
        lost += unread.lost();
        taken += (int) unread.lost();
        for (JournalEntry entry : unread.entries()) {
          assertThat(entry.zxid()).isEqualTo(audited.get(taken++));
          assertThat(entry.actor().sessionId()).isEqualTo(entry.zxid() / 7);
        }
      }
    }

    assertThat(taken).isEqualTo(audited.size());
    // The values of 500 entries are five times the journal, but it drops them first.
    assertThat(lost > 0).isEqualTo(entriesBetweenReads == 30_000);
  }

  @Test
  void fullJournal_keepsTheNewestEntries() {
    Journal journal = new Journal(1 << 20);
    for (long zxid = 1; zxid <= 2_000; zxid++) {
      journal.add(entry(zxid, 1_000), false);
    }

    List<Long> kept = journal.newestFirst(path -> true).map(JournalEntry::zxid).toList();
    assertThat(kept)
        .hasSizeBetween(700, 1_000)
        .isSortedAccordingTo(Comparator.reverseOrder())
        .startsWith(2_000L);
    assertThat(journal.truncatedAtMillis()).isEqualTo(2_001 - kept.size());
  }
}
