package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.recipes.config.Releases;
import io.quorate.server.http.RawConnection.Answer;
import io.quorate.server.security.Users;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Logins, quotas and limits of two tenants. Ann has a password, and Bob has a token. {@code
 * AccessMatrixTest} checks the permissions and the audit log of each operation, with TLS.
 */
@Tag("slow")
class TenantsTest extends HttpFixture {
  private static final String ANN = basic("ann:password");
  private static final String BOB = "Bearer token-of-bob";
  private static final List<Operation> ALL = Operation.all();
  private static final List<Operation> FOLLOWABLE =
      ALL.stream().filter(Operation::isFollowable).toList();
  private static final List<Operation> WRITES =
      Stream.of("setConfig", "createZnode", "setZnode", "deleteZnode").map(Operation::of).toList();

  /** Longer than the timeout of a test, because a poll also reads and answers when it expires. */
  private static final int POLL_MILLIS = 600_000;

  /** A line with another salt would revoke her login. */
  private final String lineOfAnn = Users.passwordLine("ann", "password", 1_000);

  private final Map<String, Object> usual = new HashMap<>();

  private static String basic(String credentials) {
    return "Basic " + Base64.getEncoder().encodeToString(bytes(credentials));
  }

  /** Starts a server with the subtrees /ann and /bob, and returns a client of its admin. */
  private QuorateClient startTenants(Object... settings) throws Exception {
    Path users = writeUsers(Users.tokenLine("bob", "token-of-bob"));
    Stream<Object> secured =
        Stream.of(
            "auth.required",
            "on",
            "auth.users.file",
            users,
            "auth.admins",
            "user:root",
            "audit.file",
            directory.resolve("audit.log"));
    start(1, Stream.concat(secured, Stream.of(settings)).toArray());
    Path token = Files.writeString(directory.resolve("token"), "token-of-root");
    QuorateClient admin =
        closing(QuorateClient.builder("127.0.0.1:" + at(1).port).tokenFile(token).build());
    for (String name : List.of("ann", "bob")) {
      admin.create("/" + name, null, CreateOptions.DEFAULT.withAcl(ownedBy(name)));
    }
    usual.putAll(Map.of("path", "/bob/a", "root", "/bob", "service", "a", "id", "i", "owner", "o"));
    usual.putAll(Map.of("host", "h", "port", 1, "value", "data", "fencingToken", "1"));
    usual.putAll(Map.of("ttlMillis", 60_000, "reason", "r"));
    usual.putAll(Map.of("release", 1, "values", Map.of("", Map.of("value", "new"))));
    usual.putAll(Map.of("paths", List.of("/bob/a"), "rollout", "1", "stage", 1, "task", 1));
    usual.putAll(Map.of("consumer", "1-" + "0".repeat(32), "delivery", 1, "results", List.of()));
    usual.putAll(Map.of("items", List.of(Map.of("value", "v")), "identities", List.of()));
    usual.putAll(Map.of("reader", "1-" + "0".repeat(32), "ticket", "1-" + "0".repeat(32)));
    newLease();
    return admin;
  }

  private void newLease() throws IOException {
    usual.put("lease", ask(BOB, "createLease").text("lease"));
  }

  private static List<Acl> ownedBy(String name) {
    return List.of(new Acl(Acl.ALL, new Identity(Identity.USER, name)));
  }

  /** Replaces the file atomically. A concurrent login would fail on a half-written one. */
  private Path writeUsers(String more) throws IOException {
    List<String> lines = List.of(lineOfAnn, Users.tokenLine("root", "token-of-root"), more);
    Path next = Files.write(directory.resolve("users.next"), lines);
    return Files.move(next, directory.resolve("users"), StandardCopyOption.ATOMIC_MOVE);
  }

  private Call call(String login, String id, Object... more) {
    Map<String, Object> fields = new HashMap<>(usual);
    for (int i = 0; i < more.length; i += 2) {
      fields.put((String) more[i], more[i + 1]);
    }
    Call call = Operation.of(id).with(fields);
    assertThat(Contract.ofRequest(call.method(), call.target(), call.body())).isEmpty();
    return login.isEmpty() ? call : call.header("Authorization", login);
  }

  private RawConnection connect() throws IOException {
    return closing(new RawConnection(at(1).port));
  }

  private Answer ask(String login, String id, Object... more) throws IOException {
    return connect().ask(call(login, id, more));
  }

  @Test
  void everyOperation_needsAValidLogin() throws Exception {
    startTenants();
    for (Operation operation : ALL) {
      assertThat(connect().ask(call("", operation.id())).code())
          .as("%s", operation)
          .isEqualTo("login-required");
    }
    for (String login :
        List.of(basic("ann:wrong"), basic("bob:password"), "Basic ?", "Bearer wrong")) {
      assertThat(ask(login, "createLease").code()).as(login).isEqualTo("login-required");
    }
    awaitAudit("\"identities\":[\"user:ann\"],\"operation\":\"login\",\"result\":\"auth_failed\"");
  }

  /** A proxy sends the requests of all its users on one connection. */
  @Test
  void usersOfOneConnection_haveOnlyTheirOwnPermissions() throws Exception {
    startTenants();
    RawConnection shared = connect();
    shared.ask(call(BOB, "setConfig")).text("revision");
    for (Operation operation : ALL) {
      if (Stream.of("path", "paths", "root").anyMatch(operation::takes)) {
        String lease = shared.ask(call(ANN, "createLease")).text("lease");
        shared.ask(call(BOB, "getZnode")).text("value");
        assertThat(shared.ask(call("", operation.id())).code()).isEqualTo("login-required");
        Answer answer =
            shared.ask(call(ANN, operation.id(), "lease", lease, "path", pathFor(operation)));
        if (operation.id().matches("release.*|deregister")) {
          assertThat(answer.text("ended")).isEqualTo("false");
        } else if (operation.id().equals("findFinishedItems")) {
          assertThat(answer.status()).isEqualTo(200); // the path is no queue, so it has no secrets
        } else if (operation.id().startsWith("renew")) {
          assertThat(answer.code()).isEqualTo("grant-lost");
        } else {
          assertThat(answer.code()).as("%s", operation).isIn("forbidden", "not-found");
        }
      }
    }
    shared.ask(call(ANN, "setConfig", "path", "/ann/a")).text("revision");
    awaitAudit("[\"user:ann\"],\"operation\":\"create\",\"path\":\"/ann/a\",\"result\":\"ok\"");
    awaitAudit("[\"user:bob\"],\"operation\":\"create\",\"path\":\"/bob/a\",\"result\":\"ok\"");
  }

  private static String pathFor(Operation operation) {
    return operation.id().equals("createZnode") ? "/bob/b" : "/bob/a";
  }

  @Test
  void leaseOfAnotherUser_lendsNoPermissions() throws Exception {
    startTenants();
    for (String id : List.of("acquireLock", "acquireLeadership", "register")) {
      newLease();
      assertThat(ask(ANN, id).code()).as(id).isEqualTo("forbidden");
      newLease();
      assertThat(ask(BOB, id, "path", "/bob/" + id).status()).isEqualTo(200);
      assertThat(ask(ANN, id, "path", "/bob/" + id).code()).as(id).isEqualTo("forbidden");
    }
  }

  @Test
  void userThatMayOnlyRead_refusesAValue_andNobodyAnswersInItsPlace() throws Exception {
    QuorateClient admin = startTenants();
    ask(BOB, "setConfig").text("revision");
    admin.setAcl(
        "/bob/a",
        List.of(ownedBy("bob").get(0), new Acl(Acl.READ, new Identity(Identity.USER, "ann"))));
    usual.put("reader", ask(ANN, "openReader").text("reader"));
    usual.putAll(Map.of("waitMillis", LONG_WAIT, "deadlineMillis", LONG_WAIT));
    ask(ANN, "answerTask", "task", nextTask()).text("counted");
    Await.until("her report", () -> !new Releases(admin, "/bob").readersAsync().join().isEmpty());

    usual.put("ticket", ask(BOB, "publish", "waitMillis", 0).json().path("ticket"));
    ask(ANN, "answerTask", "task", nextTask()).text("counted"); // the roll call
    usual.put("task", nextTask());
    assertThat(ask(BOB, "answerTask").code()).isEqualTo("lease-ended");
    ask(ANN, "answerTask", "problem", "too new").text("counted");
    assertThat(ask(BOB, "awaitRollout").body()).contains("not-released", "too new");

    admin.setAcl("/bob/a", ownedBy("bob"));
    admin.set("/bob/a", bytes("secret"));
    assertThat(ask(ANN, "pollReader", "waitMillis", 100).body()).doesNotContain("secret");
  }

  private JsonNode nextTask() throws IOException {
    return ask(ANN, "pollReader").json().at("/task/id");
  }

  /** hashicorp/consul#20876: a blocking query whose token had expired got an empty success. */
  @Test
  void revokedLogin_endsEveryWait() throws Exception {
    QuorateClient admin = startTenants();
    ask(BOB, "acquireLock", "path", "/bob/lock").text("fencingToken");
    List<RawConnection> open = beginPolls();
    newLease();
    RawConnection waiter = connect();
    waiter.send(
        call(BOB, "acquireLock", "path", "/bob/lock", "owner", "2", "waitMillis", LONG_WAIT)
            .bytes());
    Await.until("the waiter", () -> waiters() == 1);
    RawConnection ofAnn = connect();
    ofAnn.send(
        call(ANN, "getConfig", "path", "/ann/a", "after", "0", "waitMillis", LONG_WAIT).bytes());
    open.add(waiter);

    writeUsers("");

    for (RawConnection connection : open) {
      assertThatThrownBy(
              () -> {
                while (true) {
                  assertThat(connection.nextLine()).doesNotContain("HTTP/1.1");
                }
              })
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(SocketTimeoutException.class);
    }
    assertThat(ask(BOB, "renewLease").code()).isEqualTo("login-required");
    assertThat(ask(BOB, "getZnode").code()).isEqualTo("login-required");
    admin.create("/ann/a", bytes("later"));
    assertThat(ofAnn.read().text("value")).isEqualTo("later");
  }

  private int waiters() {
    try (RawConnection connection = new RawConnection(at(1).port)) {
      return connection
          .ask(call(BOB, "getLock", "path", "/bob/lock"))
          .json()
          .path("waiters")
          .asInt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Begins a long poll of Bob at each operation that clients can follow, and lets each wait. */
  private List<RawConnection> beginPolls() throws IOException {
    List<RawConnection> polls = new ArrayList<>();
    for (Operation operation : FOLLOWABLE) {
      Call peek = call(BOB, operation.id(), "after", "0", "waitMillis", 0);
      RawConnection poll = connect();
      String revision = poll.ask(peek).text("revision");
      awaitWatches(polls.size()); // the peek had a watch, too
      poll.send(call(BOB, operation.id(), "after", revision, "waitMillis", POLL_MILLIS).bytes());
      polls.add(poll);
      awaitWatches(polls.size());
      // This request shares the feed of the poll, so it ends after the first read of the poll.
      connect().ask(peek).text("revision");
    }
    return polls;
  }

  private void awaitWatches(int count) {
    Await.until(count + " watches", () -> servers.get(0).status().watches() == count);
  }

  /** No event tells that a permission is gone, so the polls end at their next periodic read. */
  @Test
  void lostPermission_endsEveryPoll_beforeTheNextChange() throws Exception {
    QuorateClient admin = startTenants();
    ask(BOB, "setConfig").text("revision");
    List<RawConnection> polls = beginPolls();

    admin.setAcl("/bob/a", ownedBy("ann"));
    admin.set("/bob/a", bytes("secret"));
    admin.create("/bob/a/lock-0000000000", bytes("secret"));

    for (RawConnection poll : polls) {
      assertThat(poll.read().code()).isEqualTo("forbidden");
    }
  }

  @Test
  void quota_limitsEveryOperationThatAddsSomething_butNoRewrite() throws Exception {
    QuorateClient admin = startTenants();
    ask(BOB, "setConfig").text("revision");
    limit(
        admin,
        "count=-1,bytes=-1=;byteHardLimit=4;countHardLimit=" + (1 + admin.subtreeCount("/bob")));
    List<String> before = admin.children("/bob").names();

    for (Operation operation : ALL) {
      boolean adds =
          operation.takes("value") || operation.takes("owner") || operation.takes("port");
      if (adds) {
        newLease();
        String path = operation.id().equals("setZnode") ? "/bob/a" : "/bob/b";
        Answer answer = ask(BOB, operation.id(), "path", path, "value", "longer data");
        assertThat(answer.code()).as("%s: %s", operation, answer).isEqualTo("limit-reached");
      }
    }
    ask(BOB, "setZnode", "value", "").text("revision");
    assertThat(admin.children("/bob").names()).isEqualTo(before);
    ask(ANN, "setConfig", "path", "/ann/a", "value", "longer data").text("revision");
  }

  private static void limit(QuorateClient admin, String limits) throws InterruptedException {
    CreateOptions options = CreateOptions.DEFAULT.withParents();
    admin.create("/zookeeper/quota/bob/zookeeper_limits", bytes(limits), options);
    admin.create("/zookeeper/quota/bob/zookeeper_stats", bytes("count=0,bytes=0"), options);
  }

  @Test
  void conditionsOfAWrite_tellNothingAboutTheZnodesOfOthers() throws Exception {
    startTenants();
    Answer grant = ask(BOB, "acquireLock", "path", "/bob/lock");
    String revision = ask(BOB, "setConfig").text("revision");
    ask(ANN, "setConfig", "path", "/ann/a").text("revision");
    for (Operation operation : WRITES) {
      for (String token : List.of(grant.text("fencingToken"), "1")) {
        Object guard = Map.of("znode", grant.text("znode"), "fencingToken", token);
        String path = operation.id().equals("createZnode") ? "/ann/b" : "/ann/a";
        Answer answer = ask(ANN, operation.id(), "path", path, "guard", guard);
        assertThat(answer.code()).as("%s: %s", operation, answer).isEqualTo("forbidden");
      }
      Answer answer = ask(ANN, operation.id(), "ifRevision", "1-1");
      assertThat(answer.body()).as("%s", operation).doesNotContain(revision);
    }
  }

  @Test
  void sessionLimit_refusesOnlyItsIdentity_andSaysWhy() throws Exception {
    startTenants("limits.identity.sessions", "1");
    assertThat(ask(BOB, "createLease").code()).isEqualTo("limit-reached");
    ask(ANN, "createLease").text("lease");

    // The lease has taken the only session, and the other requests of a user need one, too.
    Answer answer = ask(BOB, "getLock");
    assertThat(answer.code()).isEqualTo("limit-reached");
    assertThat(answer.body()).contains("limits.identity.sessions");
  }

  @Test
  void rateLimits_delayOnlyTheirIdentity() throws Exception {
    QuorateClient admin = startTenants("limits.identity.bytes", "1GiB; user:bob 1KiB");
    admin.create("/bob/a", new byte[1_000_000]);
    ask(BOB, "getZnode").text("revision"); // uses the bytes of the next quarter of an hour

    Map<Operation, RawConnection> delayed = new HashMap<>();
    for (Operation operation : ALL) {
      if (Stream.of("path", "paths", "root").anyMatch(operation::takes)) {
        delayed.put(operation, connect());
        delayed.get(operation).send(call(BOB, operation.id(), "path", pathFor(operation)).bytes());
      }
    }
    ask(ANN, "setConfig", "path", "/ann/a").text("revision");
    // The changes of one lease time out one after the other, which would take long.
    for (Map.Entry<Operation, RawConnection> each : delayed.entrySet()) {
      if (!each.getKey().takes("lease")) {
        assertThat(each.getValue().read().code())
            .as("%s", each.getKey())
            .isIn("unavailable", "outcome-unknown");
      }
    }
    assertThat(admin.exists("/bob/b")).isEmpty();
  }

  @Test
  void requestLimit_holdsBackOnlyItsIdentity() throws Exception {
    QuorateClient admin = startTenants("limits.identity.requests", "100000; user:bob 1");
    int requests = 100; // the limit spreads them over more time than this test may take
    byte[] ofBob = call(BOB, "createZnode", "sequential", true).bytes();
    Call ofAnn = call(ANN, "createZnode", "path", "/ann/a", "sequential", true);
    for (int i = 0; i < requests; i++) {
      connect().send(ofBob);
    }
    Await.until("his first znode", () -> !admin.childrenAsync("/bob").join().names().isEmpty());

    RawConnection ann = connect();
    for (int i = 0; i < requests; i++) {
      ann.ask(ofAnn).text("revision");
    }

    assertThat(admin.children("/bob").names()).hasSizeLessThan(requests);
  }

  private void awaitAudit(String text) {
    Await.until(
        this::audit,
        () ->
            audit()
                .lines()
                .anyMatch(it -> it.contains(text) && it.contains("\"address\":\"127.0.0.1\"")));
  }

  private String audit() {
    try {
      return Files.readString(directory.resolve("audit.log"), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
