package io.quorate.server.cli;

import static io.quorate.server.cli.BrowserTest.check;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.Credential;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.Config;
import io.quorate.server.process.Browser;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Goal: a team can change its configuration in the browser, and loses neither text nor history. */
@Tag("programs")
class ConfigBrowserTest {
  private static final String PATH = "/config/shop-prod.yml";

  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void valueIsCreatedEditedAndRolledBack_andItsAuthorsSurviveARestart(@TempDir Path directory)
      throws Exception {
    Path users =
        Files.write(
            directory.resolve("users"),
            Stream.of("ada", "bob")
                .map(name -> Users.passwordLine(name, "secret", 1_000))
                .toList());
    try (ServerProcesses servers =
            new ServerProcesses(
                directory,
                List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                "auth.users.file = " + users + "\nauth.operators = user:ada\n");
        Browser browser = new Browser()) {
      servers.awaitAllServing();
      browser.open("http://127.0.0.1:" + servers.adminPort(1) + "/#/configuration");
      browser.click("Sign in");
      signIn(browser);
      browser.reload();
      browser.awaitText("/config has no values", "user:ada");
      assertThat(browser.storage()).matches("[0-9a-f-]{36}");

      create(browser);
      try (Quorate bob = signedInAsBob(servers)) {
        editAtTheSameTime(browser, bob);
        rollBack(browser, bob);
      }

      // The end of a sign-in lost the text in alibaba/nacos#6803.
      browser.click("shop-prod.yml");
      browser.type("Text", "pool: 99");
      for (int id : servers.members()) {
        servers.kill(id);
      }
      for (int id : servers.members()) {
        servers.start(id);
      }
      servers.awaitAllServing();
      browser.awaitText("Your sign-in has ended");
      signIn(browser);
      browser.awaitText("pool: 99");
      browser.click("Discard this change");
      browser.click("Configuration");
      browser.click("Releases");
      check(
          browser,
          "Release 5\\s+Roll back to release 1 rollback\\s+user:ada",
          "Change 4\\s+outside a release\\s+user:bob",
          "Release 3\\s+Larger pool\\s+user:ada",
          "Release 2\\s+user:bob",
          "Release 1\\s+First values\\s+user:ada");
      try (Quorate shop = signedInAsBob(servers)) {
        allowAnUnknownKey(browser, shop);
      }
      browser.click("Sign out");
      browser.awaitText("Sign in");
      assertThat(browser.storage()).isEmpty();
    }
  }

  private static Quorate signedInAsBob(ServerProcesses servers) {
    return Quorate.on(
        QuorateClient.builder(servers.connectString())
            .credential(Credential.PASSWORD, "bob:secret".getBytes(UTF_8))
            .build());
  }

  private static void signIn(Browser browser) {
    browser.type("User", "ada");
    browser.type("Password", "secret", Keys.ENTER);
    browser.awaitText("Server 1 · user:ada");
  }

  private static void create(Browser browser) throws IOException {
    browser.click("New value");
    browser.click("Open the editor");
    browser.type("Text", "pool: 1");
    browser.click("Configuration");
    browser.click("New value");
    browser.type("Application", "shop");
    browser.type("Profile", "prod");
    browser.click("Open the editor");
    browser.type("Text", "pool: 5\n  ttl: 60");
    check(browser, "line 2, column 6");
    browser.type("Text", "pool: 5\nttl: 60");
    browser.click("Review and publish");
    browser.click("Enable editing");
    check(browser, "application.yml new\\s+\\+ pool: 1", "\\+ ttl: 60", "Stop editing");
    browser.type("Message", "First values", Keys.ENTER);
    browser.awaitText("Release 1", "For a secret, paste");
  }

  /** A conflict lost the text in apolloconfig/apollo#2830. */
  private static void editAtTheSameTime(Browser browser, Quorate bob) throws Exception {
    browser.type("Text", "pool: 8\nttl: 60");
    browser.click("Review and publish");
    browser.awaitText("- pool: 5\\s+\\+ pool: 8");
    bob.config(PATH, Codec.TEXT).set("pool: 5\nttl: 30");
    browser.type("Message", "Larger pool", Keys.ENTER);
    browser.click("Open it");
    check(browser, "pool: 8", "- ttl: 60\\s+\\+ ttl: 30");
    browser.type("Text", "pool: 8\nttl: 30");
    browser.click("Replace it");
    browser.click("Configuration");
    browser.click("application.yml");
    browser.click("Delete");
    browser.click("Review and publish");
    browser.awaitText("application.yml deleted");
    browser.type("Message", "Larger pool", Keys.ENTER);
    browser.awaitText("Release 3", "does not exist");
    assertThat(stored(bob)).isEqualTo("pool: 8\nttl: 30");
  }

  private static void rollBack(Browser browser, Quorate bob) throws Exception {
    bob.client().set(PATH, "pool: 0".getBytes(UTF_8));
    browser.click("Release 1");
    browser.click("Roll back to release 1");
    check(browser, "- pool: 0\\s+\\+ pool: 5");
    browser.click("Publish");
    browser.awaitText("Release 5");
    assertThat(stored(bob)).isEqualTo("pool: 5\nttl: 60");
    browser.click("What an application reads");
    browser.type("Application", "shop");
    browser.type("Profiles", "prod", Keys.ENTER);
    check(browser, "Highest priority first[^§]*shop-prod.yml\\s+prod[^§]*application.yml");
  }

  record Basket(int size) {}

  private static void allowAnUnknownKey(Browser browser, Quorate shop) throws Exception {
    Config<Basket> basket = shop.config("/config/basket.json", Json.of(Basket.class)).start();
    basket.set(new Basket(1));
    browser.click("Configuration");
    browser.click("basket.json");
    browser.awaitText("Applied 1");
    browser.type("Text", "{\"size\": 2, \"colour\": 1}");
    browser.click("Review and publish");
    browser.click("Enable editing");
    browser.awaitText("\\+ .*colour");
    browser.type("Message", "Add a colour");
    browser.click("Publish");
    browser.awaitText("No running process knows the new key colour");

    browser.click("Let colour pass without evidence");
    browser.click("Publish");

    browser.awaitText("Applied: 1");
    assertThat(basket.get()).isEqualTo(new Basket(2));
  }

  private static String stored(Quorate reader) throws InterruptedException {
    reader.client().sync();
    return new String(Objects.requireNonNull(reader.client().get(PATH).data()), UTF_8);
  }
}
