package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.client.LogLines;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.config.ServerConfig;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

  @ParameterizedTest
  @CsvSource({"3, 12000, 1", "3, 20000, 0", "1, 12000, 0"})
  void limitThatLeavesNoRoomForAFailover_causesAWarning(int servers, long limit, int warnings) {
    String members =
        IntStream.rangeClosed(1, servers)
            .mapToObj(id -> id + "@127.0.0.1:700" + id)
            .collect(Collectors.joining(","));
    ServerConfig config = ServerConfig.of("server.id", 1, "ensemble.servers", members);
    try (LogLines log = new LogLines(FileDescriptors.class)) {
      FileDescriptors.fit(config, limit, OPEN);

      assertThat(log.lines()).hasSize(warnings).allMatch(it -> it.contains("clients of a failed"));
    }
  }

  @Test
  void limitThatLeavesNoReserve_isRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FileDescriptors.fit(ServerConfig.defaults(), 200, OPEN))
        .withMessageContaining("ulimit -n");
  }
}
