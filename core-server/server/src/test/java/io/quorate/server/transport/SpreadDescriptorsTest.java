package io.quorate.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.LogLines;
import org.junit.jupiter.api.Test;

class SpreadDescriptorsTest {
  /** A new version of Netty may rename the private field. The adversary measures the effect. */
  @Test
  void netty_letsUsReplaceItsMap() {
    try (LogLines log = new LogLines(SpreadDescriptors.class)) {
      EventLoops.start("test", 1).close();

      assertThat(log.lines()).isEmpty();
    }
  }
}
