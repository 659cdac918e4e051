package io.quorate.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConfigSnapshotTest {
  private static ConfigSnapshot picture(Map<String, String> values) {
    return new ConfigSnapshot(1, new TreeMap<>(values), Set.of());
  }

  @Test
  void properties_haveDotsForSlashes() {
    assertThat(picture(Map.of("db/url", "x", "db.user", "y")).properties())
        .containsExactlyInAnyOrderEntriesOf(Map.of("db.url", "x", "db.user", "y"));
  }

  @Test
  void twoKeysOfOneProperty_areRefusedByName() {
    ConfigSnapshot picture = picture(Map.of("db/url", "x", "db.url", "y"));

    assertThatThrownBy(picture::properties)
        .isInstanceOf(ConfigBindException.class)
        .hasMessage(
            "config key 'db.url': expected one key for this property, found 'db.url' and 'db/url'");
    assertThat(picture.get("db/url")).hasValue("x");
  }
}
