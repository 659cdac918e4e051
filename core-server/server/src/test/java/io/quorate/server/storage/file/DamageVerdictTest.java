package io.quorate.server.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.storage.file.DamageVerdict.Content;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table of damage, row by row. */
class DamageVerdictTest {
  @ParameterizedTest
  @CsvSource({
    // slot, later slot used, entry, agree, verdict
    "INTACT,  false, INTACT,  true,  KEEP",
    "INTACT,  true,  INTACT,  true,  KEEP",
    "INTACT,  false, INTACT,  false, LOST",
    "INTACT,  true,  INTACT,  false, LOST",
    "INTACT,  false, DAMAGED, false, HOLE",
    "INTACT,  true,  DAMAGED, false, HOLE",
    "INTACT,  false, BLANK,   false, HOLE",
    "INTACT,  true,  BLANK,   false, HOLE",
    "DAMAGED, false, INTACT,  false, REBUILD",
    "DAMAGED, true,  INTACT,  false, REBUILD",
    "DAMAGED, false, DAMAGED, false, LOST",
    "DAMAGED, true,  DAMAGED, false, LOST",
    "DAMAGED, false, BLANK,   false, LOST",
    "DAMAGED, true,  BLANK,   false, LOST",
    "BLANK,   false, INTACT,  false, REBUILD",
    "BLANK,   true,  INTACT,  false, REBUILD",
    "BLANK,   false, DAMAGED, false, CUT",
    "BLANK,   true,  DAMAGED, false, LOST",
    "BLANK,   false, BLANK,   false, END",
    "BLANK,   true,  BLANK,   false, LOST",
  })
  void verdict_isWhatTheTableSays(
      Content slot, boolean laterSlotUsed, Content entry, boolean agree, DamageVerdict expected) {
    assertThat(DamageVerdict.of(slot, laterSlotUsed, entry, agree)).isEqualTo(expected);
  }
}
