package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.jar.Attributes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildTest {
  @ParameterizedTest
  @CsvSource({
    "8263a0f4e29908d98382e4ae17960c4e49a03dc4, 8263a0f4e, 1.4.0+8263a0f4e",
    "8263a0f4e29908d98382e4ae17960c4e49a03dc4-dirty, 8263a0f4e-dirty, 1.4.0+8263a0f4e-dirty",
    "unknown, unknown, 1.4.0"
  })
  void commit_isAbbreviated_andKeepsItsMark(String stored, String shown, String label) {
    Attributes manifest = new Attributes();
    manifest.putValue("Implementation-Version", "1.4.0");
    manifest.putValue("Quorate-Commit", stored);

    assertThat(Build.of(manifest).describe()).isEqualTo("1.4.0 (commit " + shown + ")");
    assertThat(Build.of(manifest).label()).isEqualTo(label);
  }

  @Test
  void withoutAManifest_nothingIsKnown() {
    assertThat(Build.of(new Attributes()).describe()).isEqualTo("unreleased (commit unknown)");
  }
}
