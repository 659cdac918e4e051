package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobState.Ending;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.console.Console;
import io.quorate.server.process.Browser;
import io.quorate.server.process.Signal;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * Goal: a user can reach every view of the console, also on a phone and while servers fail. Method:
 * Chromium clicks through the ensemble of {@code quorate demo}. With {@code
 * -Dquorate.rewrite=true}, it also waits for good moments and writes the pictures in {@code docs}.
 */
@Tag("programs")
class BrowserTest {
  private static final Path PICTURES = Path.of("../../docs/console");
  private static final int PHONE_PIXELS_MAX = 2_600;
  private static final int MANY = 200;

  /** Fills several lines on a phone, and has no place where a line can break. */
  private static final String LONG = "x".repeat(150);

  @Test
  @Timeout(value = 12, unit = TimeUnit.MINUTES)
  void everyView_worksWhileServersFail(@TempDir Path directory) throws Exception {
    try (DemoProcess demo = new DemoProcess(directory);
        Browser browser = new Browser()) {
      DemoProcess.Server leader = demo.leader();
      browser.open(leader.url());
      check(
          browser,
          "All 3 servers agree\\. Server \\d has led for \\d+ (s|min)\\.",
          "Configuration\\s+7",
          "Writes per second");
      if (Boolean.getBoolean("quorate.rewrite")) {
        takePictures(browser);
      }

      visitLocksAndLeaders(browser);
      visitServicesAndClients(browser);
      search(browser);
      edit(browser);
      repairQueue(browser);
      repairJob(browser, leader);
      String rollout = tryRollouts(browser);
      takeAway(browser, leader);
      controlTraffic(browser, leader);
      visitChanges(browser);
      finishRollout(browser, rollout);
      long zxid;
      try (Quorate crowd =
          Quorate.on(QuorateClient.builder(leader.clients()).clientName(LONG).build())) {
        zxid = fill(crowd);
        fillJobsAndPartitions(crowd);
        fillQueues(crowd);
        showLargeRollout(crowd.client());
        visitTree(browser, leader.url());
        visitAllOnAPhone(browser, leader.url(), crowd.client().sessionId(), zxid);
      }
      // A view can ask for something that has just gone, and Chromium logs each 404.
      assertThat(browser.errors())
          .allMatch(
              error ->
                  error.matches(
                      ".*/console/api/(znode|children|session|letter)\\?.* status of 404 .*"));
      assertThat(browser.requests())
          .isNotEmpty()
          .allMatch(each -> each.startsWith(leader.url() + "/") || each.startsWith("data:"));

      failFirstRequests(browser, leader.url(), zxid);
      killTheServerOfThePage(browser, leader);
      freezeTheServerOfThePage(browser, demo);

      assertThat(demo.stop()).as(demo.output()).isZero();
      assertThat(demo.servers()).allSatisfy(server -> assertThat(server.data()).doesNotExist());
    }
  }

  private static void takePictures(Browser browser) throws IOException {
    browser.resize(1280, 856);
    Await.until("a long wait", () -> browser.text().contains("/locks/invoices keeps "));
    browser.saveScreenshot(PICTURES.resolve("overview.png"));
    browser.resize(1280, 760);
    browser.click("Locks");
    browser.awaitText("long wait", "/locks/stock\\s+held\\s+packer on[^§]*packer on");
    browser.saveScreenshot(PICTURES.resolve("locks.png"));
    browser.click("Queues");
    browser.click("/queues/webhooks");
    browser.awaitText("410 Gone", "\\d/s");
    browser.saveScreenshot(PICTURES.resolve("queue.png"));
    browser.click("Locks");
    browser.resize(1280, 800);
    browser.open(
        browser.url().replace("/locks", "/sources?application=storefront&profiles=prod,eu"));
    browser.awaitText("storefront.yml");
    browser.saveScreenshot(PICTURES.resolve("configuration.png"));
  }

  private static void visitLocksAndLeaders(Browser browser) throws IOException {
    browser.reachByKeyboard("Tree");
    browser.awaitText("Access control list");
    browser.click("Locks");
    // The name on a bar, and a token in decimal
    check(
        browser,
        "Who held which lock[^§]*billing on[^§]*Held now",
        "/locks/prices\\s+readers share it",
        "\\d s\\s+\\d{10,}");
    browser.click("/locks/invoices");
    check(browser, "Holder\\s+[a-z]+ on node", "Requests, in order", "Who held it");
    assertThat(browser.url()).endsWith("/#/lock?path=/locks/invoices");
    browser.click("Show as a table");
    browser.awaitText("/locks/invoices\\s+billing on node\\d\\s+\\d\\d:");
    browser.click("Leaders");
    check(browser, "/leaders/billing\\s+elected\\s+billing on node\\d");
    browser.click("/leaders/billing");
    browser.awaitText("Leader\\s+billing on node\\d", "candidate");
    browser.click("billing on");
    check(browser, "Session\\s+0x", "native", "leads /leaders/billing");
    assertThat(browser.text()).doesNotContain("owns /leaders/billing/zk.");
  }

  private static void visitServicesAndClients(Browser browser) throws IOException {
    browser.click("Services");
    check(browser, "/services/payments\\s+\\d (up|degraded)");
    browser.click("/services/payments");
    check(browser, "payments on node\\d[^§]*zone-\\d[^§]*(up|degraded)", "Callers[^§]*storefront");
    browser.click("Clients");
    check(browser, "Sessions\\s+127.0.0.1\\s+\\d+", "packer on node1");
    browser.type("Name, identity", "storefront", Keys.ENTER);
    browser.awaitText("1 of \\d+ sessions");
  }

  private static void search(Browser browser) throws IOException {
    browser.focus("main");
    browser.press("/", "PAYMENTS");
    check(
        browser,
        "/services/payments\\s+Services",
        "payments\\s+Applications",
        "payments on node\\d\\s+Clients",
        "payments\\s+Tree");
    browser.press(Keys.ESCAPE, "storefr");
    browser.awaitText("storefront\\s+Applications[^§]*6 results");
    browser.press(Keys.ARROW_DOWN, Keys.ARROW_DOWN, Keys.ARROW_DOWN, Keys.ENTER);
    browser.awaitText("storefront[^§]*Session\\s+0x", "Ephemeral znodes");
    browser.press("/", "checkout");
    browser.awaitText("/config/checkout\\s+Configuration");
    browser.press(Keys.ARROW_DOWN, Keys.ARROW_UP, Keys.ENTER);
    check(browser, "timeoutMillis", "Releases of this value\\s+Release");
    browser.click("Configuration");
    check(browser, "storefront-prod.yml");
  }

  private static void takeAway(Browser browser, DemoProcess.Server server) throws Exception {
    try (Quorate app =
        Quorate.on(QuorateClient.builder(server.clients()).clientName("stuck").build())) {
      app.lock("/locks/stuck").acquire();
      browser.open(server.url() + "/#/lock?path=/locks/stuck");
      browser.click("Recall");
      browser.awaitText("This asks stuck");
      browser.click("Recall");
      browser.awaitText("Done: Recall");
      browser.click("Break");
      check(browser, "This removes stuck");
      browser.click("Break");
      browser.awaitText("Requests wait for the safe time", "broken by");
    }
  }

  private static void controlTraffic(Browser browser, DemoProcess.Server server) throws Exception {
    try (Quorate app =
        Quorate.on(QuorateClient.builder(server.clients()).clientName("till").build())) {
      app.register("tax", Instance.at("10.0.0.7", 80)).start();
      app.discover("tax").start();
      browser.open(server.url() + "/#/service?path=/services/tax");
      browser.awaitText("till\\s+its calls");
      browser.click("Set weight");
      browser.type("Weight", "3");
      browser.type("Reason", "larger host", Keys.ENTER);
      browser.awaitText("3\\s+yes", "weight set by unauthenticated \\S+ larger host");
      browser.click("Drain");
      check(browser, "gets no new calls");
      browser.click("This is the last instance");
      browser.type("Reason", "heap dump", Keys.ENTER);
      browser.awaitText(
          "none available", "drained and weight set by unauthenticated \\S+ heap dump");
      browser.click("Resume");
      browser.type("Reason", "done", Keys.ENTER);
      browser.awaitText("Done: Resume", "3\\s+yes");
    }
  }

  private static void repairQueue(Browser browser) throws IOException {
    browser.click("Queues");
    check(browser, "/queues/webhooks\\s+1 blocked key");
    browser.click("/queues/webhooks");
    check(browser, "order-1\\s+customer-0[^§]*410 Gone", "\\d/s", "webhooks on node1");
    browser.click("order-1");
    check(browser, "Payload: JSON[^§]*old-orders");
    browser.click("Delete");
    check(browser, "deletes the item for good");
    browser.click("Delete the dead letter");
    browser.awaitText("Done: Delete", "There is no dead letter");
  }

  /** Last night's period fails. Its repetition succeeds, and the next run hangs. */
  private static void repairJob(Browser browser, DemoProcess.Server leader)
      throws IOException, InterruptedException {
    long day = Duration.ofDays(1).toMillis();
    long night = System.currentTimeMillis() - day / 2;
    AtomicInteger runs = new AtomicInteger();
    try (Quorate billing = Quorate.connect(leader.clients())) {
      billing
          .client()
          .create(
              "/jobs/invoices/" + JobZnodes.STATE,
              JobZnodes.CODEC.encode(JobState.first(night - day, night)),
              CreateOptions.DEFAULT.withParents());
      RecurringJob job =
          billing
              .job(
                  "/jobs/invoices",
                  after -> after.plusMillis(day - Math.floorMod(after.toEpochMilli() - night, day)),
                  task -> new Thread(task).start(),
                  run -> {
                    if (runs.incrementAndGet() == 1) {
                      throw new IOException("the <b>archive</b> is full");
                    } else if (run.isManual()) {
                      new CountDownLatch(1).await();
                    }
                  })
              .maxAttempts(1)
              .start();
      browser.click("Jobs");
      browser.awaitText("/jobs/invoices\\s+has failed");
      browser.click("/jobs/invoices");
      check(
          browser, "Failed and skipped periods", "IOException: the <b>archive</b> is full\\s+at ");

      browser.click("Repeat");
      browser.awaitText("succeeded", "idle");
      assertThat(runs).hasValue(2);

      browser.click("Run now");
      browser.awaitText("running");
      browser.click("Cancel the run");
      check(browser, "is cancelled", "failed \\(cancelled\\)", "CountDownLatch.await");
      browser.click("Dismiss");
      browser.awaitText("Dismissed", "idle");
      browser.click("Jobs");
      job.close();
      assertThat(CommandRun.of(leader.clients(), "delete", "-r", "/jobs/invoices").exitCode())
          .isZero();
    }
  }

  private static void edit(Browser browser) throws IOException {
    browser.click("Enable editing");
    browser.click("Jobs");
    check(browser, "Last run[^§]*/jobs/revenue-report");
    browser.click("/jobs/revenue-report");
    browser.click("Pause the job");
    browser.awaitText("Done: Pause");
    browser.click("Run now");
    browser.awaitText("Done: Run now");
    // A manual run waits behind a failed period, which a paused job does not repeat.
    browser.click("Resume the job");
    browser.awaitText("Done: Resume");
    check(browser, "\\(manual\\)");
    browser.click("Partitions");
    check(browser, "There is no partitioner");

    browser.click("Tree");
    browser.click("Create a child");
    browser.type("Name", "greeting");
    browser.type("Data", "say <b>hello</b>");
    browser.click("Show the difference");
    browser.click("Save");
    browser.awaitText("Done: Create", "\ngreeting\n");
    browser.focus("[data-path='/greeting']");
    browser.press(Keys.ENTER);
    browser.awaitText("Data: text");
    browser.click("Edit data");
    browser.type("Data", "say grüß dich");
    browser.click("Show the difference");
    check(browser, "- say <b>hello</b>", "\\+ say grüß dich");
    browser.click("Save");
    browser.awaitText("Data: text, 15 B");
  }

  /**
   * Follows the hint of the demo. Returns the address of a rollout that goes on without its page.
   */
  private static String tryRollouts(Browser browser) throws IOException {
    browser.click("Configuration");
    browser.click("try-a-rollout.properties");
    browser.awaitText("pool-size=ten", "A policy requires the stages 1,50%,100%", "Applied 6");
    review(browser, "<b>ten</b>");
    browser.click("Publish");
    check(browser, "Refused by catalog \\(6 of 6\\): .*\"<b>ten</b>\" is not a number");
    browser.click("Cancel");
    review(browser, "1");
    browser.click("Publish");
    check(browser, "no connection available", "The other 5 processes never used", "Unhealthy: 1");
    browser.click("Edit again");
    browser.awaitText("pool-size=1\\b", "1 unpublished change");
    review(browser, "20");
    browser.click("Wait for approval");
    browser.click("Publish");
    browser.awaitText("Chosen to try it: 1", "\\+ pool-size=20");
    return browser.url();
  }

  private static void review(Browser browser, String size) {
    browser.type("Text", "pool-size=" + size);
    browser.click("Review and publish");
    browser.awaitText("\\+ pool-size=" + size);
    browser.type("Message", "Set the pool size to " + size);
  }

  private static void finishRollout(Browser browser, String url) throws IOException {
    browser.open(url);
    browser.reload();
    browser.click("Enable editing");
    browser.click("Approve stage 1");
    browser.awaitText("Chosen to try it: 3");
    if (Boolean.getBoolean("quorate.rewrite")) {
      Await.until(
          "the second wait",
          () ->
              browser.text().contains("Approve stage 2")
                  && !browser.text().contains("Approved stage"));
      browser.saveScreenshot(PICTURES.resolve("rollout.png"));
    }
    browser.click("Abort");
    browser.awaitText("The other 3 processes never used");

    browser.click("/config/try-a-rollout");
    browser.click("Show in Tree");
    browser.click("Edit data");
    browser.type("Data", "pool-size=20");
    browser.click("Show the difference");
    browser.type("Message", "Emergency");
    browser.click("Force");
    browser.click("Publish by force");
    browser.awaitText("Applied: 6");
    browser.click("Release ");
    browser.awaitText("Emergency forced");
    browser.click("Stop editing");
  }

  private static void showLargeRollout(QuorateClient writer)
      throws IOException, InterruptedException {
    RolloutStatus.State[] states = RolloutStatus.State.values();
    List<RolloutStatus.Mark> marks =
        IntStream.range(0, 1_000)
            .mapToObj(
                i ->
                    new RolloutStatus.Mark(
                        "0x" + (i + 1),
                        i + LONG,
                        LONG,
                        "user:a",
                        "",
                        states[i % states.length],
                        LONG))
            .toList();
    RolloutStatus status =
        new RolloutStatus(
            "large",
            LONG,
            List.of("/config/big"),
            List.of("1", "100%"),
            1,
            RolloutStatus.Phase.OBSERVING,
            RolloutStatus.Outcome.RUNNING,
            "",
            0,
            marks,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(LONG));
    writer.multi(
        Op.create(
            Topics.ROLLOUTS.entry("/config/big", "large"),
            new ObjectMapper().writeValueAsBytes(status),
            CreateMode.EPHEMERAL));
  }

  private static void visitChanges(Browser browser) throws IOException {
    browser.click("Changes");
    browser.type("Path or subtree", "/greeting", Keys.ENTER);
    check(
        browser,
        "Client\\s+\\S+\\s+set\\s+/greeting\\s+say <b>hello</b> → say grüß dich\\s+console");
    browser.click("/greeting");
    check(browser, "Zxid", "- say <b>hello</b>");
    browser.click("Restore the old data");
    browser.awaitText("Cancel");
    browser.click("Restore");
    browser.awaitText("Done: Restore");
    browser.click("Show in Tree");
    browser.awaitText("Data: text, 16 B");
    browser.click("Delete znode");
    browser.awaitText("Cancel");
    browser.click("Delete");
    browser.awaitText("Done: Delete");

    browser.click("Stop editing");
  }

  /** Creates hundreds of everything, with long names. Returns the zxid of a large change. */
  private static long fill(Quorate crowd) throws InterruptedException {
    QuorateClient client = crowd.client();
    for (String path : List.of("/many", "/services/big", "/big-lock", "/big-election")) {
      client.create(path, null);
    }
    List<Op> ops = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      String name = "%03d%s".formatted(i, LONG);
      for (String folder : List.of("", "/l", "/e")) {
        ops.add(Op.create("/many/" + name + folder, null));
      }
      for (String request :
          List.of(
              "/many/" + name + "/l/lock-",
              "/many/" + name + "/e/participant-",
              "/big-lock/read-",
              "/big-election/participant-")) {
        ops.add(Op.create(request, null, CreateMode.EPHEMERAL_SEQUENTIAL));
      }
      Instance instance = Instance.at("10.0.0.1", 80).id(name).with("a", LONG).health(Health.DOWN);
      byte[] data = ServiceZnodes.data("big", instance, "");
      ops.add(Op.create("/services/big/" + name, data, CreateMode.EPHEMERAL));
      ops.add(Op.create("/services/" + name, null));
      ops.add(Op.create("/config/" + name, LONG.getBytes(UTF_8)));
      if (i % 20 == 19) {
        client.multi(ops);
        ops.clear();
      }
    }
    Config<String> config = crowd.config("/config/big", Codec.TEXT);
    for (int version = 0; version < 20; version++) {
      config.set((version + LONG + "\n").repeat(MANY));
    }
    return client.get("/config/big").stat().mzxid();
  }

  private static void fillJobsAndPartitions(Quorate crowd) throws InterruptedException {
    List<String> names = IntStream.range(0, 20).mapToObj(i -> i + LONG).toList();
    List<JobState.Entry> runs =
        IntStream.range(0, 20)
            .mapToObj(i -> new JobState.Entry(Ending.SUCCEEDED, i, true, 1, i, 1, LONG, ""))
            .toList();
    JobState state = new JobState(JobState.NEVER, 0, 0, null, runs);
    for (String name : names) {
      crowd
          .client()
          .create(
              "/big-jobs/" + name + "/" + JobZnodes.STATE,
              JobZnodes.CODEC.encode(state),
              CreateOptions.DEFAULT.withParents());
      crowd.partitioner("/big-shards/" + name, LONG).setItems(names);
    }
  }

  private static void fillQueues(Quorate crowd) throws InterruptedException {
    WorkQueue<String> queue = crowd.queue("/big-queues/" + LONG, Codec.TEXT).maxAttempts(1);
    for (int i = 0; i < 3; i++) {
      queue.withId(i + LONG).withKey(i + LONG).put("<b>" + LONG);
      Objects.requireNonNull(queue.poll(Duration.ofSeconds(30))).retry("<i>" + LONG);
    }
  }

  private static void visitTree(Browser browser, String url) throws IOException {
    browser.open(url + "/#/tree?path=/");
    browser.awaitText("\nmany\n");
    browser.focus("[data-path='/many']");
    browser.press(Keys.ARROW_RIGHT);
    check(browser, "\n099x+\n\\d, 0 B\nNext page");
    browser.press(Keys.ARROW_DOWN);
    assertThat(browser.focusedText()).startsWith("000x");
    browser.focus("[data-path^='/many/099']");
    browser.press(Keys.ARROW_DOWN, Keys.ENTER);
    browser.awaitText("Previous page\n100x");
    browser.press(Keys.ARROW_LEFT);
    Await.until("the folder to close", () -> !browser.text().contains("Previous page"));

    browser.open(url + "/#/tree?path=/services/big/150" + LONG);
    browser.awaitText("\nbig\n200, .*\n150x+\nephemeral\n000x", "Data: JSON");
  }

  private static void visitAllOnAPhone(Browser browser, String url, long session, long zxid)
      throws IOException {
    // The address of each view, and a text that proves that it is full.
    Map<String, String> views = new LinkedHashMap<>();
    views.put("", "1–4 of 1\\d\\d[^§]*Servers");
    views.put("applications", "1–8 of");
    views.put("application?name=big", "1–2 of 2\\d\\d[^§]*1–3 of 100");
    views.put("comparison", "no other root");
    views.put("locks", "This is incomplete[^§]*1–5 of 100");
    views.put("lock?path=/big-lock", "and 199 more[^§]*1–5 of 100");
    views.put("leaders", "1–5 of 100");
    views.put("leader?path=/big-election", "Next in line\\s+199");
    views.put("jobs", "1–5 of 21");
    views.put("job?path=/big-jobs/0" + LONG, "1–5 of 20");
    views.put("queues", "3 blocked keys");
    views.put("queue?path=/big-queues/" + LONG, "<i>x[^§]*1–2 of 3");
    views.put("letter?path=/big-queues/" + LONG + "&id=0" + LONG, "<i>x[^§]*<b>x");
    views.put("partitions", "1–8 of 20");
    views.put("partitioner?path=/big-shards/0" + LONG, "1–5 of 20");
    views.put("services", "1–8 of 100");
    views.put("service?path=/services/big", "200 down[^§]*1–3 of 100");
    views.put("configuration", "1–6 of 2\\d\\d");
    views.put(
        "sources?application=storefront&profiles=prod", "storefront-prod.yml[^§]*application.yml");
    views.put("processes", "1–5 of");
    views.put("rollouts", "A rollout is running[^§]*1,50%,100%");
    views.put("rollout?id=large", "Unhealthy: 91[^§]*1–4 of 1000");
    views.put("releases", "1–5 of");
    views.put("release?number=1", "1–3 of");
    views.put("config?path=/config/big", "1–3 of 20");
    views.put("clients", "1–5 of");
    views.put("client?id=" + session, "Ephemeral znodes[^§]*1–2 of \\d{3}");
    views.put("tree?path=/config/big", "Data: text[^§]*1–3 of 8");

    views.put("changes?traffic=shown", "1–10 of \\d{3}");
    views.put("change?path=/config/big&zxid=" + zxid, "\\+ 19x");
    assertThat(views.keySet())
        .map(address -> address.replaceFirst("\\?.*", ""))
        .containsExactlyInAnyOrderElementsOf(namesOfAllViews());

    browser.setColorScheme("dark");
    browser.resize(390, 844);
    for (Map.Entry<String, String> view : views.entrySet()) {
      browser.open(url + "/#/" + view.getKey());
      browser.awaitText(view.getValue());
      assertThat(browser.height()).as(browser.url()).isLessThanOrEqualTo(PHONE_PIXELS_MAX);
      assertThat(browser.scrollsSideways()).as("scrolls sideways: " + browser.url()).isFalse();
      if (List.of("", "locks", "config?path=/config/big").contains(view.getKey())) {
        check(browser); // these have all colors
      }
    }
    browser.press("/", "xxx");
    browser.awaitText("This search is incomplete");
    assertThat(browser.scrollsSideways()).isFalse();
    browser.resize(1280, 760);
    browser.setColorScheme("light");
  }

  private static List<String> namesOfAllViews() throws IOException {
    try (InputStream app =
        Objects.requireNonNull(Console.class.getResourceAsStream("files/app.js"))) {
      return Pattern.compile("\\['(\\w*)', \\[")
          .matcher(new String(app.readAllBytes(), UTF_8))
          .results()
          .map(view -> view.group(1))
          .toList();
    }
  }

  /** The view of a change loads only once, so no regular update can repair it. */
  private static void failFirstRequests(Browser browser, String url, long zxid) throws IOException {
    browser.block("*/console/app.js");
    browser.open(url);
    assertThat(browser.text()).contains("Loading…");
    for (String method : List.of("me", "change")) {
      browser.open("about:blank");
      browser.block("*/console/api/" + method + "*");
      browser.open(url + "/#/change?path=/config/big&zxid=" + zxid);
      browser.awaitText("does not answer");
      assertThat(browser.text()).doesNotContain("Zxid");
      browser.block();
      browser.awaitText("Zxid", "Updated \\d+ s ago");
      assertThat(browser.text()).doesNotContain("does not answer");
    }
  }

  private static void killTheServerOfThePage(Browser browser, DemoProcess.Server leader)
      throws IOException {
    browser.click("Overview");
    browser.awaitText("All 3 servers agree");
    assertThat(browser.showsGreen()).isTrue();
    ProcessHandle.of(leader.pid()).orElseThrow().destroyForcibly();
    check(
        browser,
        "Server \\d does not answer",
        "The data on this page is \\d+ s old",
        "Last known: ",
        "Servers in service\\s+unknown",
        "The present state is unknown");
    assertThat(browser.showsGreen()).isFalse();
    browser.click("Changes");
    browser.awaitText("There is no data yet", "Server \\d does not answer");

    browser.click("Open server");
    browser.awaitText("Older changes");
    assertThat(browser.url()).doesNotStartWith(leader.url()).endsWith("/#/changes");
    browser.click("Overview");
    check(browser, "2 of 3 servers", "unreachable", "has led for", "Check that its process runs");
  }

  private static void freezeTheServerOfThePage(Browser browser, DemoProcess demo)
      throws IOException, InterruptedException {
    DemoProcess.Server server =
        demo.servers().stream()
            .filter(each -> browser.url().startsWith(each.url() + "/"))
            .findFirst()
            .orElseThrow();
    browser.open(server.url() + "/#/service?path=/services/payments");
    browser.awaitText("Get calls");
    assertThat(browser.showsGreen()).isTrue();
    Signal.STOP.send(server.pid());
    try {
      browser.awaitText("Server \\d does not answer", "is \\d+ s old", "Get calls", "Open server");
      assertThat(browser.showsGreen()).isFalse();
    } finally {
      Signal.CONT.send(server.pid());
    }
    Await.until("the page to recover", browser::showsGreen);
  }

  /** Waits for the patterns, and checks the layout and the accessibility. */
  static void check(Browser browser, String... patterns) throws IOException {
    browser.awaitText(patterns);
    assertThat(browser.accessibilityProblems()).as(browser.url()).isEmpty();
    assertThat(browser.scrollsSideways()).as("scrolls sideways: " + browser.url()).isFalse();
  }
}
