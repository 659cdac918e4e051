package io.quorate.server.install;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The alert rules and the dashboard, with promtool and a real Prometheus. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MonitoringTest {
  private static final Path RULE_TESTS = Path.of("src/test/resources/alerts-test.yaml");

  private final Shell shell = new Shell("monitoring");
  private final List<Integer> ports = FreePorts.find(10);

  private JsonNode read(String file) throws IOException {
    return new YAMLMapper().readTree(shell.directory.resolve("chart/files/" + file).toFile());
  }

  @Test
  void eachAlert_firesInATest_andLinksToTheRunbook() throws IOException {
    shell.run(
        "cp %s .; promtool test rules alerts-test.yaml".formatted(RULE_TESTS.toAbsolutePath()));

    List<String> anchors =
        Files.readAllLines(Shell.REPOSITORY.resolve("docs/operations/runbook.md")).stream()
            .filter(line -> line.startsWith("## "))
            .map(
                line ->
                    line.substring(3).toLowerCase(Locale.ROOT).replace(",", "").replace(' ', '-'))
            .toList();
    assertThat(read("alerts.yaml").at("/groups/0/rules"))
        .isNotEmpty()
        .allSatisfy(
            rule -> {
              assertThat(rule.at("/annotations/runbook").asText().split("#", 2)[1]).isIn(anchors);
              assertThat(RULE_TESTS)
                  .content()
                  .contains("alertname=\"" + rule.path("alert").asText() + "\"");
            });
  }

  @Test
  void prometheus_answersEachQuery() throws IOException, InterruptedException {
    try {
      startServersAndPrometheus();
      try (QuorateClient client = QuorateClient.connect("127.0.0.1:" + ports.get(0))) {
        shell.run(
            "curl -fsS 127.0.0.1:%d/metrics | promtool check metrics".formatted(ports.get(6)));
        client.create("/a", null);
        client.get("/a");
      }

      List<String> queries = new ArrayList<>();
      for (String query : read("dashboard.json").findValuesAsText("expr")) {
        queries.add(
            query
                .replace("$job", "quorate")
                .replace("$namespace", ".*")
                .replace("$__rate_interval", "1m"));
      }
      int ofDashboard = queries.size();
      // No alert fires here, but each series that a rule selects must exist.
      Pattern selector = Pattern.compile("\\w+\\{[^}]*}");
      for (String rule : read("alerts.yaml").findValuesAsText("expr")) {
        selector.matcher(rule).results().map(MatchResult::group).forEach(queries::add);
      }
      for (String query : queries) {
        Shell.await(() -> "a result of " + query, () -> !ask(query).isEmpty());
      }
      System.out.printf(
          "Prometheus answered %d queries of the dashboard and %d of the rules%n",
          ofDashboard, queries.size() - ofDashboard);
    } finally {
      shell.attempt("kill $(cat processes)");
    }
  }

  private void startServersAndPrometheus() throws IOException {
    String peers =
        "1@127.0.0.1:%d, 2@127.0.0.1:%d, 3@127.0.0.1:%d".formatted(ports.subList(3, 6).toArray());
    for (int i = 0; i < 3; i++) {
      shell.run(
          """
          export QUORATE_SERVER_ID=%d QUORATE_DATA_DIR=data-%1$d QUORATE_ENSEMBLE_SERVERS='%s'
          QUORATE_CLIENT_PORT=%d QUORATE_PEER_PORT=%d QUORATE_ADMIN_PORT=%d quorate server >%1$d.log 2>&1 &
          echo $! >>processes
          """
              .formatted(i + 1, peers, ports.get(i), ports.get(3 + i), ports.get(6 + i)));
    }
    shell.write(
        "prometheus.yml",
        """
        global: { scrape_interval: 1s, evaluation_interval: 1s }
        rule_files: [chart/files/alerts.yaml]
        scrape_configs:
          - { job_name: quorate, static_configs: [{ targets: ["127.0.0.1:%d", "127.0.0.1:%d", "127.0.0.1:%d"] }] }
        """
            .formatted(ports.subList(6, 9).toArray()));
    shell.run(
        """
        prometheus --config.file prometheus.yml --storage.tsdb.path series --web.listen-address 127.0.0.1:%d >prometheus.log 2>&1 &
        echo $! >>processes
        """
            .formatted(ports.get(9)));
    shell.await(
        "curl -fsS 127.0.0.1:%d/-/ready && curl -fsS 127.0.0.1:%d/ready"
            .formatted(ports.get(9), ports.get(6)));
  }

  private JsonNode ask(String query) {
    String url =
        "http://127.0.0.1:%d/api/v1/query?query=%s"
            .formatted(ports.get(9), URLEncoder.encode(query, UTF_8));
    try (var answer = URI.create(url).toURL().openStream()) {
      return new JsonMapper().readTree(answer).at("/data/result");
    } catch (IOException e) {
      throw new UncheckedIOException(query, e);
    }
  }
}
