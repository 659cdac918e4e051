package io.quorate.server.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The hash does not depend on how its input is divided. */
class XxHash64Test {
  @Test
  void headerAndPayload_haveTheHashOfOneArray() {
    byte[] bytes = new byte[140];
    new Random(1).nextBytes(bytes);
    for (int split = 0; split <= 32; split++) {
      for (int end = split; end <= bytes.length; end++) {
        byte[] header = Arrays.copyOf(bytes, split);
        byte[] payload = Arrays.copyOfRange(bytes, split, end);

        assertThat(XxHash64.hash(header, payload, 7)).isEqualTo(XxHash64.hash(bytes, 0, end, 7));
      }
    }
  }
}
