package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server refuses settings with which DNS could not show a service. */
class DnsConfigTest {
  private final ServerConfig on = ServerConfig.of("dns.port", 8600, "dns.services", "pay");

  @Test
  void dns_isOffByDefault_andNeedsAService() {
    assertThat(ServerConfig.defaults().dns().isOn()).isFalse();
    assertThat(on.requireConsistent().dns().isOn()).isTrue();
    assertThatThrownBy(ServerConfig.of("dns.port", 8600)::requireConsistent)
        .hasMessageStartingWith("dns.services: expected at least one service");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "dns.services | pay:v2        | a DNS name",
        "dns.services | *             | a DNS name",
        "dns.services | _pay          | a DNS name",
        "dns.services | a..b          | a DNS name",
        "dns.services | /services/pay | a DNS name",
        "dns.services | pay=services  | a DNS name",
        "dns.services | pay, PAY=/a   | every name once",
        "dns.domain   | .             | a domain",
        "dns.domain   | a b           | a domain",
        "dns.port     | 2181          | another port than client.port",
        "dns.port     | 9181          | another port than admin.port"
      })
  void invalidSetting_isRefused(String name, String value, String expected) {
    assertThatThrownBy(on.with(name, value)::requireConsistent)
        .hasMessageStartingWith(name + ": expected " + expected);
  }

  @Test
  void nameWithoutRoomForAnInstance_isRefused() {
    assertThatThrownBy(on.with("dns.domain", "a.".repeat(110))::requireConsistent)
        .hasMessageContaining("at most 220 characters");
  }
}
