package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.Credential;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.server.access.AclText;
import io.quorate.server.faults.CapturedLog;
import io.quorate.server.security.Users;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the console grants no more rights than a client with the same identities has. */
class AccessTest extends ConsoleFixture {
  private void startWithUsers(Object... more) throws IOException {
    Path users = directory.resolve("users");
    Files.write(
        users,
        Stream.of("nora", "vera", "otto", "ada")
            .map(name -> Users.passwordLine(name, "secret", 1_000))
            .toList());
    Stream<Object> settings =
        Stream.of(
            "auth.users.file",
            users,
            "auth.viewers",
            "user:vera",
            "auth.operators",
            "user:otto",
            "auth.admins",
            "user:ada");
    start(1, Stream.concat(settings, Stream.of(more)).toArray());
  }

  private void signIn(String user, String password) {
    headers =
        "Host: quorate.example\r\nAuthorization: Basic "
            + Base64.getEncoder().encodeToString(bytes(user + ":" + password))
            + "\r\n";
  }

  private QuorateClient admin() {
    return connect(
            QuorateClient.builder(addressOf(1))
                .credential(Credential.PASSWORD, bytes("ada:secret")))
        .client();
  }

  private static CreateOptions acl(CreateMode mode, String acl) {
    return CreateOptions.of(mode).withAcl(AclText.parse(acl));
  }

  /** Continues like a browser, which has only the token. */
  private void useTokenOf(String user) {
    signIn(user, "secret");
    headers =
        "Host: quorate.example\r\nQuorate-Sign-In: " + post("sign-in", Map.of()).asText() + "\r\n";
    assertThat(each(get("me").path("identities"), "")).containsExactly("user:" + user);
  }

  /** In alibaba/nacos#14965, a user who should only read could write. */
  @Test
  @Tag("slow")
  void rollout_isShownToReaders_andControlledByWriters() throws Exception {
    startWithUsers();
    Quorate ada = Quorate.on(admin());
    ada.client().create("/pool", bytes("1"), acl(CreateMode.PERSISTENT, "user:otto:r"));
    ada.client().setAcl("/", AclText.parse("user:ada:cdrwa"), -1);
    var unused = ada.config("/pool", Codec.TEXT).onChange(value -> {}).start();
    useTokenOf("otto");
    Await.until("a reader", () -> get("processes?root=/pool").path("counts").has("applied"));
    assertThat(previewed("SET", "/pool", "2").get().status()).isEqualTo(403);
    String id =
        ada.releases("/pool")
            .draft()
            .put("", bytes("2"))
            .rollout()
            .stages(Stages.parse("1").observe(Duration.ZERO).withApproval())
            .start()
            .id();
    Await.until("a finding", () -> get("summary").toString().contains("waits for approval"));
    Map<String, ?> decision = Map.of("path", "/pool", "rollout", id);

    assertThat(
            permitted(
                    "v1/config/rollouts/approve",
                    Map.of("path", "/pool", "rollout", id, "stage", 1))
                .get()
                .status())
        .isEqualTo(403);
    assertThat(permitted("v1/config/rollouts/abort", decision).get().status()).isEqualTo(403);
    useTokenOf("vera");
    assertThat(get("summary").path("findings")).isEmpty();
    useTokenOf("ada");
    assertThat(permitted("v1/config/rollouts/abort", decision).get().status()).isEqualTo(200);
  }

  /** In alibaba/nacos#4714, the token stayed valid after the user had signed out. */
  @Test
  void signIn_opensOnlyTheConsole_untilSignOutOrExpiryOrRemoval() throws IOException {
    startWithUsers();
    useTokenOf("ada");
    assertThat(edit("CREATE", "/a", "")).isEmpty();
    assertThat(send("GET /backup", "", "").status()).isEqualTo(401);
    assertThat(request("sign-in", Map.of()).status()).isEqualTo(401);
    assertThat(send("POST /console/api/sign-out", "Origin: http://other\r\n", "").status())
        .isEqualTo(403);
    assertThat(post("sign-out", Map.of()).asBoolean()).isTrue();
    assertThat(request("me", null).status()).isEqualTo(401);

    useTokenOf("vera");
    assertThat(request("editing", Map.of()).status()).isEqualTo(403);
    skippedNanos.set(TimeUnit.HOURS.toNanos(8));
    assertThat(request("me", null).status()).isEqualTo(401);

    useTokenOf("otto");
    String removed = headers;
    useTokenOf("ada");
    Files.writeString(directory.resolve("users"), Users.passwordLine("ada", "new", 1_000));
    Await.until("the old password to lapse", () -> request("me", null).status() == 401);
    headers = removed;
    assertThat(request("me", null).head())
        .as("opens a dialog of the browser")
        .doesNotContain("Basic");
    assertThat(request("me", null).status()).isEqualTo(401);
  }

  @Test
  void configuration_obeysThePermissionsOfTheUser() throws Exception {
    startWithUsers();
    QuorateClient admin = admin();
    Quorate.on(admin)
        .releases("/config")
        .draft()
        .message("hush")
        .put("hush.yml", bytes("a: hush"))
        .publish();
    admin.setAcl("/config/hush.yml", AclText.parse("user:otto:r"), -1);
    List<String> views =
        List.of(
            "configuration",
            "sources?application=hush",
            "releases",
            "release?number=1",
            "comparison?with=/other");

    useTokenOf("vera");
    assertThat(views).noneMatch(view -> request(view, null).body().contains("hush"));
    assertThat(get(views.get(1)).path("gaps").toString()).contains("may not read");
    assertThat(request("value?path=/config/hush.yml", null).status()).isEqualTo(403);
    useTokenOf("otto");
    assertThat(views).allMatch(view -> get(view).toString().contains("hush"));
    assertThat(previewed("SET", "/config/hush.yml", "a: 1").get().status()).isEqualTo(403);
    assertThat(edit("CREATE", "/config/b", "1")).isEmpty();
    assertThat(each(get("releases"), "/author")).containsExactly("user:otto", "user:ada");
    admin.setAcl("/config/hush.yml", AclText.parse("user:otto:w"), -1);
    assertThat(request("difference", Map.of("path", "/config/hush.yml")).status()).isEqualTo(403);
    assertThat(request("review", Map.of("root", "/config", "rollbackTo", 0)).body())
        .doesNotContain("hush");
  }

  @Test
  void pagesOfOtherSites_getNothing() {
    start(1);
    assertThat(request("znode", null).status()).isEqualTo(200);
    assertThat(send("POST /console/api/editing", "Content-Type: text/plain\r\n", "{}").status())
        .isEqualTo(400);
    assertThat(send("GET /console/api/znode", "Sec-Fetch-Site: cross-site\r\n", "").status())
        .isEqualTo(403);

    assertThat(send("GET /console/api/znode", "X-Forwarded-For: 10.0.0.7\r\n", "").status())
        .isEqualTo(401);

    headers = "Host: rebound.example\r\n";
    assertThat(request("znode", null).status()).isEqualTo(401);
  }

  @Test
  void requiredIdentity_isRequiredOnLoopbackToo() throws IOException {
    startWithUsers("auth.required", "on");
    assertThat(get("me").path("mayView").asBoolean()).isFalse();
    assertThat(request("znode", null).status()).isEqualTo(401);
    signIn("vera", "wrong");
    assertThat(request("znode", null).status()).isEqualTo(401);
    signIn("vera", "secret");
    assertThat(request("overview", null).status()).isEqualTo(200);
  }

  @Test
  void addressOfALocalProxy_givesNoRights() throws Exception {
    startWithUsers();
    admin().create("/local", null, acl(CreateMode.PERSISTENT, "ip:127.0.0.1:rw,user:otto:r"));

    signIn("nora", "secret");
    assertThat(request("znode", null).status()).isEqualTo(403);
    signIn("vera", "secret");
    assertThat(request("znode?path=/local", null).problem()).contains("does not let you");
    signIn("otto", "secret");
    assertThat(edit("SET", "/local", "a")).contains("/local");
  }

  @Test
  void releasedLock_staysHidden() throws Exception {
    startWithUsers();
    QuorateClient admin = admin();
    admin.create("/hush", null, acl(CreateMode.PERSISTENT, "user:otto:r"));
    CreateOptions request = acl(CreateMode.EPHEMERAL_SEQUENTIAL, "user:otto:r");
    admin.delete(admin.create("/hush/lock-", null, request).path());
    admin.delete("/hush");

    assertThat(get("recipes").toString()).doesNotContain("hush");
    signIn("otto", "secret");
    assertThat(get("recipes").toString()).contains("hush");
  }

  @Test
  void requestForAnUnreadableLock_hasNoRole() throws Exception {
    startWithUsers();
    QuorateClient admin = admin();
    admin.create("/l", null, acl(CreateMode.PERSISTENT, "user:otto:r"));
    admin.create("/l/lock-", null, acl(CreateMode.EPHEMERAL_SEQUENTIAL, "world:anyone:r"));

    String session = "application?id=" + get("sessions").at("/sessions/0/id").asText();

    assertThat(get(session).at("/processes/0/roles")).isEmpty();
  }

  @Test
  void newZnode_isProtectedLikeItsParent() throws Exception {
    startWithUsers();
    admin().create("/vault", null, acl(CreateMode.PERSISTENT, "user:otto:cr"));

    signIn("otto", "secret");
    assertThat(
            post("preview", Map.of("action", "CREATE", "path", "/vault/a"))
                .path("inheritedAcl")
                .asText())
        .isEqualTo("user:otto:cr");
    assertThat(edit("CREATE", "/vault/password", "hush")).isEmpty();
    assertThat(admin().getAcl("/vault/password").acl()).isEqualTo(AclText.parse("user:otto:cr"));
  }

  @Test
  void unreadableZnodes_appearInNoView() throws Exception {
    startWithUsers();
    QuorateClient admin = admin();
    admin.create("/vault", bytes("hush"), acl(CreateMode.PERSISTENT, "user:otto:cdrwa"));
    admin.create("/vault/hush", bytes("hush"), acl(CreateMode.EPHEMERAL, "user:otto:r"));
    admin.create(
        "/vault/lock-", bytes("hush"), acl(CreateMode.EPHEMERAL_SEQUENTIAL, "user:otto:r"));
    admin.create("/leaked", bytes("hush"));
    admin.setAcl("/leaked", AclText.parse("user:otto:r"), -1);
    String zxid = Zxid.format(admin.get("/vault").stat().czxid());
    List<String> views =
        List.of(
            "znode?path=/vault",
            "children",
            "children?path=/vault",
            "search?q=u",
            "recipes",
            "recipe?path=/vault",
            "changes",
            "change?path=/vault&zxid=" + zxid,
            "session?id=" + get("sessions").at("/sessions/0/id").asText());

    signIn("vera", "secret");
    assertThat(views).noneMatch(view -> request(view, null).body().contains("hush"));
    signIn("otto", "secret");
    assertThat(views).allMatch(view -> request(view, null).body().contains("hush"));
  }

  @Test
  void unreadableZnodes_areNamedAsAGap() throws Exception {
    startWithUsers();
    admin().create("/vault", null, acl(CreateMode.PERSISTENT, "user:otto:r"));
    List<String> views = List.of("summary", "recipes", "search?q=x");

    signIn("vera", "secret");
    assertThat(views).allMatch(view -> get(view).path("gaps").toString().contains("may not read"));
    signIn("ada", "secret");
    assertThat(views).allMatch(view -> get(view).path("gaps").isEmpty());
  }

  @Test
  void unreadableLeaves_areNamedAsAGap_andRaiseNoFalseAlarm() throws Exception {
    startWithUsers();
    QuorateClient admin = admin();
    CreateOptions hidden = acl(CreateMode.PERSISTENT, "user:otto:r");
    admin.create("/config", null);
    admin.create("/config/broken", bytes("{\"a\""), hidden);
    signIn("vera", "secret");
    assertThat(get("summary").path("gaps").toString()).contains("may not read");

    admin.delete("/config/broken");
    admin.create("/services", null);
    admin.create("/services/pay", null);
    Instance instance = Instance.at("host", 80);
    admin.create("/services/pay/a", ServiceZnodes.data("pay", instance.health(Health.DOWN), ""));
    admin.create("/services/pay/b", ServiceZnodes.data("pay", instance, ""), hidden);
    assertThat(get("summary").path("gaps").toString()).contains("may not read");
    assertThat(each(get("summary").path("findings"), "/text"))
        .containsExactly("has 1 unhealthy instance");
    assertThat(get("recipes").at("/services/0/count").asInt()).isEqualTo(2);
  }

  @Test
  void edit_needsTheRoleAndThePermission() throws Exception {
    Path audit = directory.resolve("audit.log");
    startWithUsers("audit.file", audit);
    admin().create("/open", bytes("a"));
    admin().create("/fixed", bytes("a"), acl(CreateMode.PERSISTENT, "world:anyone:r"));

    assertThat(request("editing", Map.of()).status()).isEqualTo(401);
    signIn("vera", "secret");
    assertThat(request("editing", Map.of()).status()).isEqualTo(403);
    signIn("otto", "secret");
    assertThat(edit("SET", "/fixed", "b")).contains("/fixed");
    assertThat(edit("SET", "/open", "b")).isEmpty();
    assertThat(admin().get("/fixed").data()).isEqualTo(bytes("a"));
    signIn("ada", "secret");
    assertThat(edit("SET", "/fixed", "c")).isEmpty();

    stop();
    assertThat(Files.readAllLines(audit))
        .anyMatch(
            line -> line.matches(".*user:otto.*\"set\",\"path\":\"/open\",\"result\":\"ok.*"));
  }

  @Test
  void edit_needsAFreshPreviewAndAFreshPermit() throws InterruptedException {
    start(1);
    QuorateClient client = connect("app").client();
    client.create("/a", bytes("seen"));
    Supplier<Reply> edit = previewed("SET", "/a", "mine");
    client.set("/a", bytes("newer"));
    assertThat(edit.get().problem()).contains("Expected the revision");

    edit = previewed("DELETE", "/a", "");
    assertThat(request("v1/leases/create", Map.of()).status()).isEqualTo(404);
    skippedNanos.set(TimeUnit.MINUTES.toNanos(11));
    assertThat(edit.get().problem()).contains("Editing is not enabled");
    assertThat(get("znode?path=/a").at("/value/text").asText()).isEqualTo("newer");
  }

  @Test
  void attachments_areAsProtectedAsTheirSubject() throws Exception {
    startWithUsers();
    QuorateClient admin = admin();
    admin.create("/vault", null, acl(CreateMode.PERSISTENT, "user:otto:r"));
    for (Attachments topic : List.of(Topics.READERS, Topics.CANDIDATES, Topics.ROLLOUTS)) {
      String entry = topic.entry("/vault", "x");
      admin.multi(Op.create(entry, bytes("hunter2"), CreateMode.EPHEMERAL));

      signIn("vera", "secret");
      assertThat(request("znode?path=" + entry, null).status()).isEqualTo(403);
      assertThat(get("changes").toString()).doesNotContain("vault");
      signIn("otto", "secret");
      assertThat(get("znode?path=" + entry).at("/value/text").asText()).endsWith("\nhunter2");
      assertThat(get("changes").toString()).doesNotContain(entry);
    }
  }

  @Test
  void mistakeOfTheCaller_isNotLoggedAsAnError() {
    start(1);
    try (CapturedLog log = new CapturedLog()) {
      assertThat(request("znode?path=x%0Aforged", null).status()).isEqualTo(400);
      headers += "Via: proxy\r\n";
      assertThat(request("summary", null).status()).isEqualTo(401);
      assertThat(log.text()).doesNotContain("ERROR", "forged");
    }
  }

  @Test
  void nameOfLocalhost_mayHaveCapitals() {
    start(1);
    headers = "Host: LOCALHOST\r\n";
    assertThat(request("summary", null).status()).isEqualTo(200);
  }
}
