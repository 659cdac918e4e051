package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.CreateOptions;
import io.quorate.server.access.AclText;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The admin port, the console and the HTTP API have one login rule and one error format. */
@Tag("slow")
class HttpRulesTest extends ConsoleFixture {
  private static final String LOCAL = "Host: localhost\r\n";
  private static final String ADMIN = "Authorization: Bearer right\r\n";
  private static final String API = "/v1/znodes?path=/local";
  private static final String CONSOLE = "/console/api/znode?path=/local";

  /** A local client may read these pages without a login, and a remote one may not. */
  private static final List<String> PAGES = List.of("/status", CONSOLE, API);

  @BeforeEach
  void startServer() throws IOException, InterruptedException {
    Path users = Files.writeString(directory.resolve("users"), Users.tokenLine("ada", "right"));
    start(1, "auth.users.file", users, "auth.admins", "user:ada");
    connect("app")
        .client()
        .create("/local", null, CreateOptions.DEFAULT.withAcl(AclText.parse("ip:127.0.0.1:r")));
    headers = "Connection: close\r\n";
  }

  private Reply read(String page, String moreHeaders) {
    return page.startsWith("/v1/")
        ? send(servers.get(0).clientAddress(), "GET " + page, moreHeaders, "")
        : send("GET " + page, moreHeaders, "");
  }

  private static String codeOf(Reply reply) {
    assertThat(reply.head()).as("%s", reply).contains("content-type: application/problem+json");
    assertThat(reply.json().fieldNames())
        .toIterable()
        .containsExactly("type", "title", "status", "detail", "code");
    assertThat(reply.json().path("status").asInt()).isEqualTo(reply.status());
    return reply.json().path("code").asText();
  }

  @Test
  void wrongLogin_isRefused_evenIfThePageNeedsNone() {
    for (String wrong : List.of("Bearer wrong", "Basic YWRhOng=")) {
      String login = LOCAL + "Authorization: " + wrong + "\r\n";
      for (String page : List.of("/status", "/metrics", "/backup", CONSOLE, API)) {
        Reply reply = read(page, login);
        assertThat(codeOf(reply)).isEqualTo("login-required");
        assertThat(reply.head()).contains("www-authenticate: Bearer");
        assertThat(reply.head().contains("Basic")).isEqualTo(!page.equals(CONSOLE));
      }
      assertThat(read("/live", login).status()).isEqualTo(200);
    }
  }

  @Test
  void proxyOnLoopback_isNotLocal() {
    for (String page : PAGES) {
      assertThat(read(page, LOCAL).status()).as(page).isEqualTo(200);
      assertThat(read(page, "").status()).as(page).isEqualTo(200);
      for (String proxy :
          List.of(
              LOCAL + "X-Forwarded-For: 10.0.0.7\r\n",
              LOCAL + "Via: 1.1 p\r\n",
              "Host: a.example\r\n")) {
        assertThat(codeOf(read(page, proxy))).isIn("login-required", "forbidden");
        assertThat(read(page, proxy + ADMIN).status()).as(page).isEqualTo(200);
      }
    }
  }

  @Test
  void pageOfAnotherSite_getsNoZnodes() {
    for (String page : List.of("/backup", CONSOLE, API)) {
      assertThat(codeOf(read(page, LOCAL + ADMIN + "Sec-Fetch-Site: cross-site\r\n")))
          .isEqualTo("forbidden");
    }
  }

  @Test
  void sameMistake_getsTheSameProblem() {
    for (String page : PAGES) {
      assertThat(codeOf(read(page, "Bad Name: 1\r\n"))).isEqualTo("invalid-request");
    }
    for (String page : List.of("/none", "/console/none.js", "/console/api/none", "/v1/none")) {
      assertThat(codeOf(read(page, LOCAL))).isEqualTo("no-such-endpoint");
    }
    for (String page : List.of(CONSOLE, API)) {
      assertThat(codeOf(read(page + "/", LOCAL))).isEqualTo("invalid-request");
      assertThat(codeOf(read(page + "%zz", LOCAL))).isEqualTo("invalid-request");
      assertThat(codeOf(read(page + "/none", LOCAL))).isEqualTo("not-found");
    }
  }

  @Test
  void badInputOfTheConsole_isNoFaultOfTheServer() {
    headers = LOCAL + ADMIN;
    List<String> values = List.of("", "/", "/..", "%00", "-1", "0x7fffffffffffffff");
    for (String method :
        List.of(
            "recipes",
            "recipe",
            "sessions",
            "session",
            "znode",
            "children",
            "search",
            "changes",
            "change")) {
      for (String name : List.of("path", "kind", "id", "prefix", "after", "q", "minutes", "zxid")) {
        for (String value : values) {
          String target = method + "?" + name + "=" + value;
          assertThat(request(target, null).status()).as(target).isLessThan(500);
        }
      }
    }
    for (String query :
        List.of(
            "configuration?root=",
            "value?path=",
            "sources?application=",
            "sources?profiles=",
            "releases?root=",
            "release?number=")) {
      assertThat(values).as(query).allMatch(value -> request(query + value, null).status() < 500);
    }
    for (String action : List.of("CREATE", "SET", "DELETE", "other")) {
      for (String path : values) {
        assertThat(request("preview", Map.of("action", action, "path", path)).status())
            .as("%s %s", action, path)
            .isLessThan(500);
      }
    }
  }
}
