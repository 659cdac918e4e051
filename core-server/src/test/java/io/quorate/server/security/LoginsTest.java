package io.quorate.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.ServerConfig;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Failed logins slow down their address. */
class LoginsTest {
  @Test
  void everyFailure_lengthensThePause_upToASecond() {
    Logins logins = new Logins(ServerConfig.defaults().auth(), "test", (identities, reason) -> {});

    assertThat(logins.recordFailure("10.0.0.1")).isEqualTo(Duration.ofMillis(50));
    assertThat(logins.recordFailure("10.0.0.1")).isEqualTo(Duration.ofMillis(100));
    for (int i = 0; i < 30; i++) {
      logins.recordFailure("10.0.0.1");
    }

    assertThat(logins.recordFailure("10.0.0.1")).isEqualTo(Duration.ofSeconds(1));
    assertThat(logins.recordFailure("10.0.0.2")).isEqualTo(Duration.ofMillis(50));
  }
}
