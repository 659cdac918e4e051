package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.server.config.ClientConfig;
import io.quorate.server.config.ServerConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: the connections of all ports together leave spare file descriptors, whatever the limit of
 * the process is.
 */
class FileDescriptorsTest {
  private static final int OPEN = 60;

  @ParameterizedTest
  @ValueSource(longs = {256, 1_024, 4_096, 15_000, 1 << 20})
  void allPorts_leaveAReserve(long limit) {
    ClientConfig fitted = FileDescriptors.fit(ServerConfig.defaults(), limit, OPEN).client();

    long connections =
        fitted.connectionsMax()
            + fitted.reservedConnections()
            + 4L * fitted.pendingConnectionsMax();
    assertThat(limit - OPEN - connections).isGreaterThanOrEqualTo(150);
    assertThat(fitted.pendingConnectionsMax()).isBetween(4, 64);
    assertThat(fitted.connectionsMax()).isBetween(16, 10_000);
  }

  @Test
  void limitThatLeavesNoReserve_isRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FileDescriptors.fit(ServerConfig.defaults(), 200, OPEN))
        .withMessageContaining("ulimit -n");
  }
}
