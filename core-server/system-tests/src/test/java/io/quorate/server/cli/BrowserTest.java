package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.process.Browser;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * Goal: a user can reach every view of the console, also while the leader dies. Method: Chromium
 * clicks through the ensemble of {@code quorate demo}. The screenshots go to {@code target}, or to
 * {@code docs} with {@code -Dquorate.rewrite=true}.
 */
@Tag("programs")
class BrowserTest {
  private static final Path SCREENSHOTS =
      Path.of(Boolean.getBoolean("quorate.rewrite") ? "../../docs/console" : "target/console");

  @Test
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void everyView_worksWhileTheLeaderDies(@TempDir Path directory) throws Exception {
    try (DemoProcess demo = new DemoProcess(directory);
        Browser browser = new Browser()) {
      String url = demo.servers().get(0).url();
      browser.open(url);
      browser.awaitText(
          "All 3 servers agree\\. Server \\d has led for \\d+ (s|min)\\.",
          "has waiters|have waiters");

      visitRecipes(browser);
      visitSessions(browser);
      visitTree(browser);
      edit(browser);
      visitChanges(browser);
      browser.reachByKeyboard("Overview");
      check(browser, "overview", "All 3 servers agree", "Writes per second");

      DemoProcess.Server leader = demo.leader();
      url =
          demo.servers().stream()
              .filter(server -> !server.equals(leader))
              .findFirst()
              .orElseThrow()
              .url();
      browser.open("about:blank");
      assertOnlyAsked(demo.servers().get(0).url(), browser);
      browser.open(url);
      browser.awaitText("All 3 servers agree");
      ProcessHandle.of(leader.pid()).orElseThrow().destroyForcibly();
      browser.awaitText("2 of 3 servers", "is not connected", "unreachable", "has led for");
      check(browser, null, "Check that its process runs", "has led for \\d\\d s");
      for (String tab : List.of("Sessions", "Tree", "Changes")) {
        browser.click(tab);
        browser.awaitText("\n" + tab + "\n");
      }
      browser.open(url + "/#/recipes?minutes=1");
      check(browser, "recipes", "\\d\\d: server \\d leads epoch", "/locks/invoices");

      browser.setColorScheme("dark");
      browser.click("/locks/invoices");
      check(browser, "lock", "Held by", "Fencing token");
      browser.resize(390, 844);
      for (String tab : List.of("Changes", "Tree", "Sessions", "Recipes", "Overview")) {
        browser.click(tab);
        check(browser, null);
      }

      assertThat(browser.errors()).isEmpty();
      assertOnlyAsked(url, browser);
      assertThat(demo.stop()).as(demo.output()).isZero();
      assertThat(demo.servers()).allSatisfy(server -> assertThat(server.data()).doesNotExist());
    }
  }

  private static void assertOnlyAsked(String url, Browser browser) throws IOException {
    assertThat(browser.requests())
        .isNotEmpty()
        .allMatch(each -> each.startsWith(url + "/") || each.startsWith("data:"));
  }

  private static void visitRecipes(Browser browser) throws IOException {
    browser.click("Recipes");
    check(
        browser,
        null,
        "/locks/invoices\\s+\\S+\\s+0x",
        "/leaders/billing\\s+billing-\\d",
        "payments-\\d up",
        "/config/checkout");
    browser.click("/leaders/billing");
    check(browser, null, "Led by billing-\\d");
    browser.click("billing-");
    check(
        browser, null, "Session 0x\\w+ of billing-\\d", "native", "/leaders/billing/participant-");
    browser.click("Recipes");
    browser.click("/services/payments");
    check(browser, null, "Service with \\d instance", "Watched by\\s+storefront");
    browser.click("payments-");
    check(browser, null, "Quorate service instance", "ephemeral, owned by payments-\\d");
  }

  private static void visitSessions(Browser browser) throws IOException {
    browser.click("Sessions");
    check(browser, null, "Requests\\s+legacy-report\\s+\\d+\\s+127.0.0.1\\s+native");
    browser.type("Name, identity", "storefront", Keys.ENTER);
    browser.awaitText("1 of \\d+ sessions");
    browser.click("0x");
    check(browser, null, "Watches\\s+Path[^§]*/config/checkout");
  }

  private static void visitTree(Browser browser) throws IOException {
    browser.click("Tree");
    check(browser, null, "queues", "world:anyone");
    browser.click("Largest subtrees");
    check(browser, null, "Data\\s+/queues\\s");
    browser.click("Tree");
    browser.type("Any name below", "CHECKOUT", Keys.ENTER);
    check(browser, null, "Search below", "/config/checkout");
    assertThat(browser.url()).endsWith("/#/search?path=/&q=CHECKOUT");
    browser.click("/config/checkout");
    check(browser, null, "Data: JSON", "Version \\d+ \\(current\\)", "Choose “Enable editing”");
  }

  private static void edit(Browser browser) throws IOException {
    browser.click("Enable editing");
    browser.click("Recipes");
    browser.click("/queues/orders");
    browser.awaitText("the order has no address");
    browser.click("Requeue");
    check(browser, null, "\\+ ready: order-\\d+ without an address");
    browser.click("Apply");
    browser.awaitText("Done: Requeue");

    browser.click("Tree");
    browser.awaitText("Largest subtrees");
    browser.click("Create a child");
    browser.type("Name", "greeting");
    browser.type("Data", "<b>hello</b>");
    browser.click("Show the difference");
    browser.click("Apply");
    browser.awaitText("Done: Create");
    browser.click("greeting");
    browser.click("Edit data");
    browser.type("Data", "grüß dich");
    browser.click("Show the difference");
    check(browser, null, "- <b>hello</b>", "\\+ grüß dich");
    browser.click("Apply");
    browser.awaitText("Data: text, 11 B");
  }

  private static void visitChanges(Browser browser) throws IOException {
    browser.click("Changes");
    check(browser, null, "/config/checkout");
    browser.type("Subtree, or part", "/greeting", Keys.ENTER);
    browser.awaitText("Change\\s+\\S+\\s+console of server \\d\\s+set\\s+/greeting");
    browser.click("set");
    check(browser, null, "Change of /greeting", "- <b>hello</b>");
    browser.click("Restore the old data");
    browser.click("Apply");
    browser.awaitText("Done: Restore");
    browser.click("/greeting");
    browser.awaitText("Data: text, 12 B");
    browser.click("Delete znode");
    browser.click("Apply");
    browser.awaitText("Done: Delete", "Largest subtrees");
    browser.click("Stop editing");
    Await.until("the announcement to end", () -> !browser.text().contains("Done:"));
  }

  /** Waits for the patterns, checks the layout and the accessibility, and saves a screenshot. */
  private static void check(Browser browser, @Nullable String screenshot, String... patterns)
      throws IOException {
    browser.awaitText(patterns);
    assertThat(browser.accessibilityProblems()).as(browser.url()).isEmpty();
    assertThat(browser.scrollsSideways()).as("scrolls sideways: " + browser.url()).isFalse();
    if (screenshot != null) {
      browser.saveScreenshot(SCREENSHOTS.resolve(screenshot + ".png"));
    }
  }
}
