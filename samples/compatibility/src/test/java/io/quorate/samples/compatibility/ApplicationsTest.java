package io.quorate.samples.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.docs.JavaBlock;
import io.quorate.recipes.Codec;
import io.quorate.recipes.postgres.PostgresServer;
import io.quorate.samples.clients.Program;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Spring Boot applications of the older build do their four jobs with this build. */
@Tag("programs")
class ApplicationsTest {
  private final Checkout older = Checkout.older();
  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void olderApplications_work(@TempDir Path directory) throws InterruptedException {
    Scenarios scenarios = new Scenarios(directory);
    scenarios.add("docs/spring.md", this::firstApplication);
    scenarios.add("samples/shop", this::shop);

    Breaks.listed().assertExactly(Breaks.Kind.APPLICATION, scenarios.run());
  }

  private void firstApplication(Programs programs) throws IOException, InterruptedException {
    String text = older.read("docs/spring.md");
    Page page =
        new Page("", text.substring(text.indexOf("## Get started"), text.indexOf("## Locks")));
    compile(programs, JavaExample.of(List.of(page)));
    Files.writeString(
        programs.directory.resolve("application.properties"),
        String.join("", page.blocks("properties")));

    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
        programs) {
      Program shop =
          programs.java(
              "shop.Shop",
              "--server.port=0",
              "--quorate.connect=" + ensemble.connectString(),
              "--spring.autoconfigure.exclude="
                  + "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration");
      shop.awaitLine("charged 7, limit 100");
      Quorate.on(ensemble.client("admin")).config("/config/shop/limits.max", Codec.TEXT).set("200");
      shop.awaitLine("charged 7, limit 200");
    }
  }

  private void shop(Programs programs) throws IOException, InterruptedException {
    compile(programs, JavaExample.ofShop(older, "shop"));
    for (Path file : older.files("samples/shop/src/main/resources")) {
      Files.copy(file, programs.directory.resolve(file.getFileName()));
    }
    Path properties = programs.directory.resolve("application.properties");
    Files.writeString(
        properties, Files.readString(properties).replaceAll("quorate.token-file=.*", ""));

    try (PostgresServer postgres = new PostgresServer();
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.builder().servers(1).tls(true).start();
        programs) {
      List<String> log =
          programs
              .java(
                  "shop.Shop",
                  "--server.port=0",
                  "--server.address=127.0.0.1",
                  "--logging.level.org.springframework.boot.web=INFO",
                  "--spring.datasource.url=" + postgres.url(),
                  "--spring.datasource.username=" + PostgresServer.USER,
                  "--quorate.connect=" + ensemble.connectString(),
                  "--quorate.tls=" + ensemble.certificate("CN=shop"))
              .awaitLine("Tomcat started on port ");
      String shop =
          "http://127.0.0.1:" + log.get(log.size() - 1).replaceAll(".* port (\\d+).*", "$1");

      awaitAnswer(ensemble, "GET", shop + "/any", "\"leader\" : true");
      awaitAnswer(ensemble, "PUT", shop + "/orders/1?customer=ann&price=100", "");
      awaitAnswer(ensemble, "PUT", shop + "/discount/50", "");
      awaitAnswer(ensemble, "POST", shop + "/quotes/40", "20");
      awaitAnswer(ensemble, "PUT", shop + "/orders/2?customer=ann&price=40", "");
      awaitAnswer(ensemble, "GET", shop + "/", "\"reports\".*\"total\" : 120");
    }
  }

  private static void compile(Programs programs, List<JavaExample> sources) {
    Map<String, String> errors =
        new Javac(JavaBlock.classPath(), programs.directory).compile(sources);
    assertThat(errors).isEmpty();
  }

  private void awaitAnswer(EmbeddedEnsemble ensemble, String method, String uri, String pattern) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(uri))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofMinutes(1))
            .build();
    ensemble.await(
        "the answer '%s' to %s %s".formatted(pattern, method, uri),
        Duration.ofMinutes(1),
        () -> {
          var answer = http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
          return answer.statusCode() == 200 && answer.body().matches("(?s).*" + pattern + ".*");
        });
  }
}
