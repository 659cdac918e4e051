package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.faults.CapturedLog;
import io.quorate.server.security.Users;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** ZooKeeper's Java client logs in with the users file. {@code OtherClientsTest} has kazoo. */
@Tag("slow")
class ZooKeeperLoginTest {
  private static final String PASSWORD = "a:b c";
  private static final String TOKEN = "only-for-this-test";

  private final List<ZooKeeper> clients = new ArrayList<>();
  private final CapturedLog log = new CapturedLog();
  @TempDir private Path directory;
  private EmbeddedEnsemble ensemble;

  private void startWithUsers(String required) throws IOException {
    Path users = writeUsers(Users.passwordLine("ann", PASSWORD, 10), Users.tokenLine("job", TOKEN));
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .setting("auth.users.file", users.toString())
            .setting("auth.required", required)
            .setting("auth.open.root", "on")
            .start();
  }

  private Path writeUsers(String... lines) throws IOException {
    return Files.write(directory.resolve("users"), List.of(lines));
  }

  @AfterEach
  void close() throws InterruptedException {
    for (ZooKeeper client : clients) {
      client.close();
    }
    log.close();
    assertThat(ensemble.describe()).doesNotContain("stopped itself");
    ensemble.close();
  }

  private ZooKeeper connect(CompletableFuture<Boolean> refused) throws IOException {
    ZooKeeper client =
        new ZooKeeper(
            ensemble.connectString(),
            20_000,
            event -> {
              if (event.getState() == KeeperState.AuthFailed) {
                refused.complete(true);
              }
            });
    clients.add(client);
    return client;
  }

  private ZooKeeper logIn(String scheme, String credential) throws IOException {
    ZooKeeper client = connect(new CompletableFuture<>());
    client.addAuthInfo(scheme, credential.getBytes(UTF_8));
    return client;
  }

  private static List<String> identities(ZooKeeper client) throws InterruptedException {
    return client.whoAmI().stream()
        .map(each -> each.getAuthScheme() + ":" + each.getUser())
        .filter(each -> !each.startsWith("ip:"))
        .toList();
  }

  private void assertAuthFailed(String scheme, String credential, String reason) throws Exception {
    int logged = log.text().length();
    CompletableFuture<Boolean> refused = new CompletableFuture<>();
    connect(refused).addAuthInfo(scheme, credential.getBytes(UTF_8));

    assertThat(refused.get(20, SECONDS)).isTrue();
    assertThat(log.text().substring(logged))
        .contains("WARN A login from 127.0.0.1 failed: " + reason);
    assertThat(log.text()).doesNotContain(PASSWORD, TOKEN, "guessed");
  }

  @Test
  @Tag("smoke")
  void passwordAndToken_giveTheIdentityOfTheUser() throws Exception {
    startWithUsers("on");
    ZooKeeper ann = logIn("digest", "ann:" + PASSWORD);

    ann.create("/ann", new byte[] {7}, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);

    assertThat(identities(ann)).containsExactly("user:ann", "digest:ann");
    assertThat(identities(logIn("digest", "job:" + TOKEN)))
        .containsExactly("user:job", "digest:job");
    assertThat(identities(logIn("password", "ann:" + PASSWORD))).containsExactly("user:ann");
    assertThat(identities(logIn("token", TOKEN))).containsExactly("user:job");
    assertThat(
            ensemble
                .client(ensemble.clientBuilder("ann").password("ann", PASSWORD))
                .get("/ann")
                .data())
        .containsExactly(7);
    assertThatThrownBy(() -> logIn("token", TOKEN).getData("/ann", false, null))
        .isInstanceOf(KeeperException.NoAuthException.class);
  }

  @Test
  void wrongCredentials_giveAuthFailed_andAReasonInTheLog() throws Exception {
    startWithUsers("on");

    for (String credential : List.of("ann:guessed", "nobody:guessed", "ann:" + TOKEN, "ann")) {
      assertAuthFailed("digest", credential, "the user name or the password is wrong");
    }
    assertAuthFailed("password", "ann:guessed", "the user name or the password is wrong");
    assertAuthFailed("token", "guessed", "the token is not in auth.users.file");
  }

  @Test
  void digestOfAnotherName_worksAsInZooKeeper() throws Exception {
    startWithUsers("off");

    assertThat(identities(logIn("digest", "app:anything"))).containsExactly("digest:app");
    assertAuthFailed("digest", "ann:guessed", "the user name or the password is wrong");
    assertAuthFailed("digest", "job:guessed", "the user name or the password is wrong");
  }

  /**
   * If it were accepted, a reconnect would fail, because the client then sends the digest first.
   */
  @Test
  void digestOfAnotherName_isRefusedAfterARequiredLoginToo() throws Exception {
    startWithUsers("on");
    CompletableFuture<Boolean> refused = new CompletableFuture<>();
    ZooKeeper client = connect(refused);
    client.addAuthInfo("token", TOKEN.getBytes(UTF_8));
    assertThat(identities(client)).containsExactly("user:job");

    client.addAuthInfo("digest", "app:anything".getBytes(UTF_8));

    assertThat(refused.get(20, SECONDS)).isTrue();
  }

  @Test
  void clientWithoutALogin_canDoNothing_andTheLogSaysWhy() throws Exception {
    startWithUsers("on");

    assertThatThrownBy(() -> connect(new CompletableFuture<>()).exists("/", false))
        .isInstanceOf(KeeperException.SessionClosedRequireAuthException.class);
    log.await("WARN A login from 127.0.0.1 failed: this server requires an identity");
  }

  @Test
  void login_isRepeatedAfterARestart_andEndsWithItsLine() throws Exception {
    startWithUsers("on");
    CompletableFuture<Boolean> refused = new CompletableFuture<>();
    ZooKeeper client = connect(refused);
    client.addAuthInfo("digest", ("ann:" + PASSWORD).getBytes(UTF_8));
    client.create("/mine", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);

    ensemble.stop(1);
    ensemble.restart(1);
    Await.until("the znode", () -> canRead(client, "/mine"));
    writeUsers(Users.tokenLine("job", TOKEN));

    assertThat(refused.get(20, SECONDS)).isTrue();
  }

  private static boolean canRead(ZooKeeper client, String path) {
    try {
      client.getData(path, false, null);
      return true;
    } catch (KeeperException.ConnectionLossException e) {
      return false;
    } catch (KeeperException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void strangers_writeNothingToTheLog() throws Exception {
    startWithUsers("on");
    ZooKeeper ann = logIn("token", TOKEN);
    Stat before = new Stat();
    ann.create("/a", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL, before);
    assertThat(before.getEphemeralOwner()).isEqualTo(ann.getSessionId());

    assertThat(firstState(0, new byte[16])).isEqualTo(KeeperState.SyncConnected);
    assertThat(firstState(ann.getSessionId(), ann.getSessionPasswd()))
        .isEqualTo(KeeperState.SyncConnected);
    assertThat(firstState(ann.getSessionId(), new byte[16])).isEqualTo(KeeperState.Expired);
    assertThat(firstState(7L << 32, new byte[16])).isEqualTo(KeeperState.Expired);
    assertAuthFailed("token", "guessed", "the token is not in auth.users.file");

    assertThat(ann.setData("/a", null, -1).getMzxid()).isEqualTo(before.getCzxid() + 1);
  }

  private KeeperState firstState(long sessionId, byte[] password) throws Exception {
    CompletableFuture<KeeperState> first = new CompletableFuture<>();
    clients.add(
        new ZooKeeper(
            ensemble.connectString(),
            20_000,
            event -> first.complete(event.getState()),
            sessionId,
            password));
    return first.get(20, SECONDS);
  }

  /** The first connection still writes between the welcome of the second one and its login. */
  @Test
  void session_movesOnlyWithTheLogin() throws Exception {
    startWithUsers("on");
    ZooKeeper first = logIn("token", TOKEN);
    first.create("/a", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    firstState(first.getSessionId(), first.getSessionPasswd());
    ZooKeeper second = clients.get(clients.size() - 1);
    first.setData("/a", null, 0);
    first.getTestable().injectSessionExpiration(); // it would take the session back

    second.addAuthInfo("token", TOKEN.getBytes(UTF_8));

    assertThat(second.setData("/a", null, 1).getEphemeralOwner()).isEqualTo(second.getSessionId());
  }
}
