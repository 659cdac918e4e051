package io.quorate.server.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonLineTest {
  record Names(List<String> names) {
    public boolean isEmpty() {
      return names.isEmpty();
    }
  }

  @Test
  void textOfAClient_staysInOneLine() {
    List<String> names = List.of("ä\"\n\u0085\u2028\ud800");

    assertThat(FlatJson.of(Map.of("names", names)))
        .isEqualTo(JsonLine.of(new Names(names)))
        .isEqualTo("{\"names\":[\"ä\\\"\\n\\u0085\\u2028\\ud800\"]}");
  }
}
