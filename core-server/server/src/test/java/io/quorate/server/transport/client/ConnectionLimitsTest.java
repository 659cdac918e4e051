package io.quorate.server.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {
  private final InetAddress here = address(1);
  private final InetAddress there = address(2);

  private static InetAddress address(int last) {
    try {
      return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void oneAddress_getsNoMoreThanItsShare() {
    ConnectionLimits limits = new ConnectionLimits(10, 2);
    assertThat(limits.tryEnter(here)).isTrue();
    assertThat(limits.tryEnter(here)).isTrue();
    assertThat(limits.tryEnter(here)).isFalse();
    assertThat(limits.tryEnter(there)).isTrue();
    limits.leave(here);
    assertThat(limits.tryEnter(here)).isTrue();
  }

  @Test
  void allAddresses_getNoMoreThanTheTotal() {
    ConnectionLimits limits = new ConnectionLimits(1, 1);
    assertThat(limits.tryEnter(here)).isTrue();
    assertThat(limits.tryEnter(there)).isFalse();
    limits.leave(here);
    assertThat(limits.tryEnter(there)).isTrue();
  }
}
