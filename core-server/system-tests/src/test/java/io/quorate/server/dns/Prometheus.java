package io.quorate.server.dns;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A real Prometheus with one job. It takes about five seconds to notice a change of targets. */
final class Prometheus implements AutoCloseable {
  private final int port = FreePorts.find(1).get(0);
  private final Program program;

  /**
   * @param discovery the lines of the job that find its targets, such as {@code dns_sd_configs:
   *     [...]}
   */
  Prometheus(Path directory, String discovery) throws IOException {
    Path config =
        Files.writeString(
            directory.resolve("prometheus.yml"),
            """
            scrape_configs:
              - job_name: discovered
                scrape_interval: 1s
                %s
            """
                .formatted(discovery));
    List<String> command =
        List.of(
            "prometheus",
            "--config.file=" + config,
            "--storage.tsdb.path=" + directory.resolve("prometheus"),
            "--web.listen-address=127.0.0.1:" + port);
    program = new Program(directory, command);
  }

  /** Waits until the targets have exactly these ports, and Prometheus has scraped each of them. */
  void awaitTargets(int... ports) {
    Set<String> expected = new TreeSet<>();
    for (int each : ports) {
      expected.add(each + " up");
    }
    Await.until(
        () -> "targets " + expected + ", found " + targets() + "\n" + program.output(),
        () -> expected.equals(targets()));
  }

  private Set<String> targets() {
    URI api = URI.create("http://127.0.0.1:" + port + "/api/v1/targets");
    try (InputStream in = api.toURL().openStream()) {
      Set<String> targets = new TreeSet<>();
      for (JsonNode each : new ObjectMapper().readTree(in).at("/data/activeTargets")) {
        String address = each.at("/labels/instance").asText();
        targets.add(address.replaceFirst(".*:", "") + " " + each.path("health").asText());
      }
      return targets;
    } catch (IOException e) {
      return Set.of(e.toString());
    }
  }

  @Override
  public void close() {
    program.close();
  }
}
