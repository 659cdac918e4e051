package io.quorate.server.cli;

import static io.quorate.server.cli.BrowserTest.check;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.server.process.Browser;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: an operator who knows only the name of an application finds its state in few clicks.
 * Method: Chromium at 1,366 pixels, and long real names.
 */
@Tag("programs")
class ApplicationsBrowserTest {
  private static final String APPLICATION = "payment-reconciliation-service";
  private static final String HOST = "payment-reconciliation-service-7d9c6b5f48-";
  private static final String DOMAIN = ".payments-production.svc.cluster.local";
  private static final String REASON =
      "INC-20417: a heap dump for the memory leak in the settlement export, until Thursday";

  private final Deque<Quorate> processes = new ArrayDeque<>();

  @Test
  @Timeout(value = 6, unit = TimeUnit.MINUTES)
  void operator_findsCallsReleasesAndJobs_fromTheNameOfTheApplication(@TempDir Path directory)
      throws Exception {
    try (ServerProcesses servers = new ServerProcesses(directory);
        Browser browser = new Browser()) {
      try {
        servers.awaitAllServing();
        deploy(servers, directory);
        String console = "http://127.0.0.1:" + servers.adminPort(1);
        browser.resize(1366, 768);
        browser.open(console);

        browser.click("Applications");
        browser.click(APPLICATION);

        check(
            browser,
            "down\\s+1\\s+no\\s+down: db: Connection refused",
            "sick1 pid 1\\s+down\\s+Release 1\\s+Applied",
            "/prod/jobs/settlement\\s+\\w+\\s+succeeded");
        assertThat(browser.brokenWords()).isEmpty();
        drainTheLastInstance(browser);
        assertThat(browser.brokenWords()).isEmpty();
        if (Boolean.getBoolean("quorate.rewrite")) {
          browser.resize(1366, 880);
          Await.until("the end of the notice", () -> !browser.text().contains("Done: Drain"));
          browser.saveScreenshot(Path.of("../../docs/console/application.png"));
        }
        browser.click("/prod/services/" + APPLICATION);
        check(
            browser,
            "Recent events[^§]*drained by unauthenticated \\S+ " + REASON,
            "down: db: Connection refused");
        browser.click(APPLICATION + " on ");
        check(browser, "Application\\s+" + APPLICATION, "Release 1");
        assertThat(
                CommandRun.of(servers.connectString() + "/prod", "service", "list", APPLICATION)
                    .out())
            .contains(APPLICATION + " on " + HOST + "sick1 pid 1", "db: Connection refused");

        compareEnvironments(browser);
      } finally {
        processes.forEach(Quorate::close);
      }
    }
  }

  private void deploy(ServerProcesses servers, Path directory)
      throws IOException, InterruptedException {
    Path repository = Files.createDirectory(directory.resolve("repository"));
    for (String environment : List.of("/prod", "/staging")) {
      servers.command("create", environment);
      Files.writeString(repository.resolve("limits.properties"), "pool=" + environment.length());
      assertThat(
              CommandRun.of(
                      servers.connectString() + environment,
                      "config",
                      "apply",
                      repository.toString())
                  .exitCode())
          .isZero();
    }
    start(servers, "/prod", "well1")
        .job("/jobs/settlement", Duration.ofSeconds(1), ForkJoinPool.commonPool(), run -> {})
        .start();
    start(servers, "/prod", "sick1");
    start(servers, "/staging", "stage");
  }

  private Quorate start(ServerProcesses servers, String environment, String pod)
      throws InterruptedException {
    Quorate process =
        Quorate.on(
            QuorateClient.builder(servers.connectString() + environment)
                .clientName(APPLICATION + " on " + HOST + pod + " pid 1")
                .build());
    processes.add(process);
    process.config("/config/limits.properties", Codec.TEXT).start();
    Registration registration =
        process.register(APPLICATION, Instance.at(HOST + pod + DOMAIN, 28020)).start();
    if (pod.startsWith("sick")) {
      registration.update(instance -> instance.health(Health.DOWN, "db: Connection refused"));
    }
    return process;
  }

  private static void drainTheLastInstance(Browser browser) throws IOException {
    browser.choose("Environment", "/prod");
    Await.until("only one environment", () -> !browser.text().contains("stage pid"));
    browser.click("Enable editing");
    browser.clickInRow("yes", "Drain");
    browser.type("Reason", REASON);
    check(browser, "This is the last instance that gets calls");
    browser.click("This is the last instance");
    browser.click("Drain");
    check(browser, "Done: Drain", "drained by unauthenticated \\S+ " + REASON);
  }

  private static void compareEnvironments(Browser browser) throws IOException {
    browser.click("Configuration");
    browser.click("Compare");
    check(browser, "limits.properties differs\\s+- pool=5\\s+\\+ pool=8");
    browser.choose("Environment", "/staging");
    browser.click("limits.properties");
    check(browser, "pool=8", "Git owns /staging/config/limits.properties");
  }
}
