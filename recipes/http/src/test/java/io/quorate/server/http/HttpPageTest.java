package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.server.web.HttpProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page "HTTP API" is complete, and its examples print what it says. */
class HttpPageTest extends HttpFixture {
  private static String page() throws IOException {
    return Files.readString(Path.of("../../docs/http-api.md"));
  }

  @Test
  void page_namesEachEndpointAndEachProblem() throws IOException {
    String page = page();
    JsonNode description = Contract.document();
    assertThat(description.path("paths").properties())
        .allSatisfy(
            path -> assertThat(page).contains(path.getKey().substring("/v1/".length()) + "`"));
    List<String> codes =
        Stream.of(HttpProblem.Code.values())
            .map(code -> code.because("").response())
            .map(it -> HttpJson.read(it.body()).path("code").asText())
            .toList();
    assertThat(description.at("/components/schemas/Problem/properties/code/enum"))
        .map(JsonNode::asText)
        .isEqualTo(codes);
    assertThat(codes).allSatisfy(code -> assertThat(page).contains("`" + code + "`"));
  }

  @Test
  @Tag("programs")
  void examples_printWhatTheirCommentsShow() throws IOException {
    int port = start(1).port;
    List<String> scripts =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(page())
            .results()
            .map(it -> it.group(1))
            .toList();
    assertThat(scripts).hasSize(8);
    for (String script : scripts) {
      Process shell =
          new ProcessBuilder("sh", "-ec", script.replace("2181", String.valueOf(port)))
              .redirectErrorStream(true)
              .start();
      String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
      String shown = script.lines().filter(line -> line.startsWith("# ")).findFirst().orElseThrow();
      assertThat(output)
          .doesNotContain("urn:quorate:problem")
          .containsSubsequence(shown.substring(2).split("…", -1));
    }
  }
}
