package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.security.Users;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The page of another site gets nothing from any HTTP port, whatever address that listens on. */
@Tag("slow")
class HostHeaderTest extends ConsoleFixture {
  private static final String BROWSER = "Accept-Language: en\r\n";
  private static final List<String> MONITORS = List.of("/metrics", "/commands/mntr");
  private static final List<String> OTHERS =
      List.of("/status", "/commands/dump", "/v1/znodes?path=/");

  private void listenOn(String bind) throws IOException {
    Path users = Files.writeString(directory.resolve("users"), Users.tokenLine("ada", "right"));
    start(
        1,
        "client.bind",
        bind,
        "admin.bind",
        bind,
        "insecure",
        "yes",
        "zookeeper.commands.path",
        "/commands",
        "http.hosts",
        "q.example.com, *.shop.example",
        "auth.users.file",
        users);
    headers = "Connection: close\r\n";
  }

  private int status(String page, String host, String more) {
    InetSocketAddress port =
        page.startsWith("/v1/") ? servers.get(0).clientAddress() : servers.get(0).adminAddress();
    InetSocketAddress local =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port.getPort());
    return send(local, "GET " + page, "Host: " + host + "\r\n" + more, "").status();
  }

  /** The fixture has no registry for Prometheus, so an admitted scrape gets 404. */
  private boolean admits(String page, String host, String more) {
    return !List.of(401, 403).contains(status(page, host, more));
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "0.0.0.0"})
  void otherSite_isRefused_butNoProbeAndNoMonitor(String bind) throws IOException {
    listenOn(bind);
    for (String host :
        List.of(
            "evil.example",
            "EVIL.example.:2181",
            "127.0.0.1.evil.example",
            "localhost.evil.example",
            "a.svc.evil.example",
            "neighbour.local",
            "evilshop.example")) {
      assertThat(OTHERS).as(host).noneMatch(page -> admits(page, host, ""));
      assertThat(admits("/console/api/znode?path=/", host, "")).isFalse();
      assertThat(MONITORS).as(host).noneMatch(page -> admits(page, host, BROWSER));
      assertThat(MONITORS).as(host).allMatch(page -> admits(page, host, ""));
      assertThat(List.of("/live", "/ready", "/commands/ruok"))
          .allMatch(page -> status(page, host, BROWSER) == 200);
    }
    for (String site :
        List.of("Origin: http://evil.example\r\n", "Sec-Fetch-Site: cross-site\r\n")) {
      assertThat(OTHERS).as(site).noneMatch(page -> admits(page, "localhost", site));
      assertThat(MONITORS).as(site).noneMatch(page -> admits(page, "localhost", site));
    }
    String link = "Sec-Fetch-Site: same-site\r\nSec-Fetch-Mode: navigate\r\n";
    assertThat(admits("/metrics", "localhost", link)).isTrue();
    for (String host :
        List.of("localhost:1", "10.0.0.7", "[::1]:1", "Q.example.com:80", "a.shop.example")) {
      assertThat(OTHERS).as(host).allMatch(page -> status(page, host, BROWSER) == 200);
    }
    assertThat(status("/v1/znodes?path=/", "any.example", "Authorization: Bearer right\r\n"))
        .isEqualTo(200);
  }

  @Test
  void namesOfServices_needNoSetting() throws IOException {
    listenOn("0.0.0.0");
    for (String host :
        List.of(
            "zoo_1:2181",
            "quorate.default.svc",
            "quorate-0.q.prod.svc.cluster.local.:2181",
            "host.docker.internal")) {
      assertThat(OTHERS).as(host).allMatch(page -> status(page, host, BROWSER) == 200);
    }
  }
}
