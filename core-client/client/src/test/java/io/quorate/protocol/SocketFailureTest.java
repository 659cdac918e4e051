package io.quorate.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketFailureTest {
  @ParameterizedTest
  @CsvSource({
    "finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:1, Connection"
        + " refused",
    "bind(..) failed with error(-98): Address already in use, Address already in use",
    "connection timed out after 2000 ms: a/10.0.0.1:2181, connection timed out after 2000 ms",
    "Connection refused: no further information, Connection refused",
    "Connection refused: getsockopt: /127.0.0.1:1, Connection refused",
    "Address already in use: bind, Address already in use",
  })
  void reason_hasNoSystemCallsAndAddresses(String message, String reason) {
    assertThat(SocketFailure.reason(new IOException(message))).isEqualTo(reason);
  }

  @Test
  void closedChannel_hasAReason() {
    assertThat(SocketFailure.reason(new ClosedChannelException()))
        .isEqualTo("the connection was closed");
  }
}
