package io.quorate.server.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostNamesTest {
  private final HostNames names =
      new HostNames(
          List.of("N1.example", "*.quorate.svc", "10.0.0.9"),
          List.of("10.0.0.1", "fd00:0:0:0:0:0:0:3"));

  @ParameterizedTest
  @ValueSource(strings = {"n1.example", "n1.example.", "q-0.quorate.svc", "10.0.0.1", "fd00::3"})
  void host_isIncluded(String host) {
    assertThat(names.include(host)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "n1",
        "n1.example.org",
        "quorate.svc",
        ".quorate.svc",
        "a.b.quorate.svc",
        "10.0.0.9",
        "10.0.0.10",
        ""
      })
  void host_isNotIncluded(String host) {
    assertThat(names.include(host)).isFalse();
  }
}
