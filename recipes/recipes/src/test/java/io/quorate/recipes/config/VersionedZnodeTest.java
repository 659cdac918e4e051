package io.quorate.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.Test;

class VersionedZnodeTest {

  /** As in ZOOKEEPER-1206: clients in different countries read each other's history. */
  @Test
  void names_areTheSameInEveryLocale() {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
    try {
      assertThat(VersionedZnode.name(0x10000002aL, 17)).isEqualTo("000000010000002a-0000000017");
    } finally {
      Locale.setDefault(before);
    }
  }
}
