package io.quorate.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.AuthFailedException;
import io.quorate.client.BadVersionException;
import io.quorate.client.ChildrenPage;
import io.quorate.client.CreateOptions;
import io.quorate.client.InvalidAclException;
import io.quorate.client.Move;
import io.quorate.client.Moved;
import io.quorate.client.MultiResult;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuotaExceededException;
import io.quorate.client.ServerRefusedException;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: each client operation works as documented against a real ensemble. Method: calls each one
 * once successfully, and once where it must fail.
 */
@QuorateEnsemble(servers = 3)
class ClientOperationsTest {
  private final EmbeddedEnsemble ensemble;
  private QuorateClient client;

  ClientOperationsTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  @BeforeEach
  void connect() {
    client = QuorateClient.builder(ensemble.connectString()).build();
  }

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void get_tellsAtWhichZxidTheZnodeWasAsSaid() throws InterruptedException {
    long created = client.create("/as-of", null).stat().czxid();
    long later = client.create("/as-of-2", null).stat().czxid();

    assertThat(client.get("/as-of").stat().mzxid()).isEqualTo(created);
    assertThat(client.get("/as-of").zxid()).isGreaterThanOrEqualTo(later);
    MultiResult multi = client.multi(Op.get("/as-of"), Op.get("/as-of-2"));
    assertThat(multi.znode(0).zxid()).isEqualTo(multi.zxid()).isGreaterThan(later);
  }

  @Test
  void stampedChildren_moveInTheirOrder_insideANamespace() throws InterruptedException {
    try (QuorateClient shop =
        QuorateClient.builder(ensemble.connectString()).namespace("/moves").build()) {
      shop.multi(Op.create("/ready", null), Op.create("/taken", null));
      MultiResult put =
          shop.multi(
              Op.createStamped(
                  "/ready/@{time}-{serial}", new byte[] {1}, Duration.ofDays(1), Instant.EPOCH),
              Op.createStamped(
                  "/ready/@{time}-{serial}", new byte[] {2}, Duration.ZERO, Instant.MIN),
              Op.checkSize("/ready", 2, Long.MAX_VALUE));
      long ctime = put.stat(1).ctimeMillis();
      String name = "@%013d-%016x001".formatted(ctime, put.zxid());
      Move take = Move.first("/ready", "/taken").limit(9).onlyDue().rename(0, "me").withData();

      MultiResult taken =
          shop.multi(Op.move(take.claiming("/busy")), Op.move(take.unless("/busy")));

      assertThat(put.created(1).path()).isEqualTo("/ready/" + name);
      assertThat(taken.moved(0).children())
          .usingRecursiveFieldByFieldElementComparator()
          .containsExactly(new Moved.Child("me" + name, ctime, new byte[] {2}));
      assertThat(taken.moved(0).remaining()).containsExactly(put.created(0).path().substring(7));
      assertThat(taken.moved(1).blocked()).isTrue();
      client.sync();
      assertThat(client.exists("/moves/busy")).isPresent();
      assertThatThrownBy(() -> shop.multi(Op.move(take), Op.checkSize("/ready", 0, 9)))
          .isInstanceOfSatisfying(
              QuotaExceededException.class,
              e ->
                  assertThat(List.of((long) e.opIndex(), e.limit(), e.found()))
                      .containsExactly(1L, 0L, 1L));
      assertThatThrownBy(() -> take.claiming("/busy").passing("/busy"))
          .hasMessageContaining("one marker");
    }
  }

  @Test
  void newEnsemble_hasVersion2_andTellsItsTime() throws Exception {
    long created = client.create("/timed", null).stat().ctimeMillis();

    client.spi().requireVersionAsync(2).get();

    assertThat(client.spi().requireVersionAsync(2)).isDone();
    assertThat(client.spi().timeAsync().get()).isGreaterThanOrEqualTo(created);
    assertThatThrownBy(() -> client.spi().requireVersionAsync(99).get())
        .hasCauseInstanceOf(ServerRefusedException.class)
        .hasMessageContaining("quorate upgrade finalize");
  }

  @Test
  void pageWithAWatch_hearsOfChildrenOutsideThePage() throws Exception {
    client.multi(
        Op.create("/paged", null), Op.create("/paged/a", null), Op.create("/paged/b", null));
    CompletableFuture<ZnodeEvent> event = new CompletableFuture<>();

    ChildrenPage page = client.spi().childrenPageAsync("/paged", "", 1, event::complete).get();
    client.create("/paged/z", null);

    assertThat(page.names()).containsExactly("a");
    assertThat(page.stat().numChildren()).isEqualTo(2);
    assertThat(event.get().path()).isEqualTo("/paged");
  }

  @Test
  void pagesOfChildren_coverAllOnce() throws InterruptedException {
    client.create("/pages", null);
    for (int i = 0; i < 7; i++) {
      client.create("/pages/" + i, null);
    }
    List<String> walked = new ArrayList<>();
    ChildrenPage page = client.childrenPage("/pages", "", 3);
    while (true) {
      walked.addAll(page.names());
      if (!page.more()) {
        break;
      }
      page = client.childrenPage("/pages", page.last(), 3);
    }
    assertThat(walked).containsExactly("0", "1", "2", "3", "4", "5", "6");
    assertThat(client.children("/pages").atOneInstant()).isTrue();
    assertThatThrownBy(() -> client.childrenPage("/none", "", 3))
        .isInstanceOf(NoNodeException.class);
  }

  @Test
  void failureInAMulti_namesItsOperationWithoutAnyData() throws InterruptedException {
    client.create("/multi", null);
    assertThatThrownBy(
            () ->
                client.multi(Op.set("/multi", "secret".getBytes(UTF_8)), Op.delete("/multi/none")))
        .isInstanceOf(NoNodeException.class)
        .hasMessage("multi, operation 1 (delete /multi/none): no such znode");
    assertThatThrownBy(() -> client.multi(Op.delete("/multi/none")))
        .hasMessage("multi, operation 0 (delete /multi/none): no such znode");
    assertThat(client.get("/multi").stat().version()).isZero();
    assertThatThrownBy(() -> client.create("/no/parent", null, CreateMode.EPHEMERAL))
        .hasMessage("create /no/parent: the parent does not exist");
  }

  @Test
  void accessControl_letsOnlyWhoProvedAnIdentityIn() throws InterruptedException {
    client.addCredential("digest", "ann:secret");
    client.create("/acl", null, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));
    assertThat(client.whoAmI()).extracting(Identity::scheme).contains("ip", "digest");
    assertThat(client.getAcl("/acl").acl())
        .singleElement()
        .satisfies(entry -> assertThat(entry.identity().text()).startsWith("digest:ann:"));
    try (QuorateClient stranger = QuorateClient.builder(ensemble.connectString()).build()) {
      assertThatThrownBy(() -> stranger.get("/acl")).isInstanceOf(NoAuthException.class);
      stranger.addCredential("digest", "ann:secret");
      stranger.get("/acl");
    }
    assertThatThrownBy(() -> client.setAcl("/acl", Acl.OPEN, 7))
        .isInstanceOf(BadVersionException.class);
    assertThat(client.setAcl("/acl", Acl.OPEN, 0).aversion()).isEqualTo(1);
    Acl nobody = new Acl(Acl.ALL, new Identity("magic", "x"));
    assertThatThrownBy(() -> client.setAcl("/acl", List.of(nobody)))
        .isInstanceOf(InvalidAclException.class);
  }

  @Test
  void recursiveWatch_hearsOfAllBelowAndOfNothingBesideUntilItIsClosed()
      throws InterruptedException {
    client.create("/tree", null);
    List<String> heard = new CopyOnWriteArrayList<>();
    Watch watch =
        client.watch(
            "/tree", WatchScope.RECURSIVE, event -> heard.add(event.type() + " " + event.path()));
    watch.await();
    client.create("/tree/a", null);
    client.create("/tree/a/b", null);
    client.create("/trees", null);
    client.set("/tree/a/b", null);
    client.delete("/tree/a/b");
    client.set("/tree", null);
    client.sync();
    assertThat(heard)
        .containsExactly(
            "CREATED /tree/a",
            "CREATED /tree/a/b",
            "DATA_CHANGED /tree/a/b",
            "DELETED /tree/a/b",
            "DATA_CHANGED /tree");
    watch.close();
    client.set("/tree/a", null);
    client.sync();
    assertThat(heard).hasSize(5);
    assertThatThrownBy(() -> client.watch("no/path", WatchScope.RECURSIVE, event -> {}))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void unknownScheme_isRefusedAndTheClientGoesOn() throws InterruptedException {
    assertThatThrownBy(() -> client.addCredential("magic", "x"))
        .isInstanceOf(AuthFailedException.class);
    client.sync();
  }

  @Test
  void credentials_surviveTheDeathOfTheirServer() throws Exception {
    try (QuorateClient ann =
        QuorateClient.builder(ensemble.connectString()).credential("digest", "ann:1").build()) {
      ann.create("/moved", null, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));
      int leader = ensemble.leader();
      ensemble.kill(leader);
      ann.set("/moved", "x".getBytes(UTF_8));
      ensemble.restart(leader);
    }
  }

  @Test
  void lifetimes_areSetRenewedAndTakenAway() throws InterruptedException {
    client.create("/ttl", null, CreateOptions.timeToLive(ofSeconds(600)));
    assertThat(client.get("/ttl").stat().expiresAtMillis()).isPositive();
    client.create("/expiry", null);
    ZnodeStat renewed = client.setExpiry("/expiry", ofSeconds(600));
    assertThat(renewed.expiresAtMillis()).isPositive();
    assertThat(renewed.version()).isZero();
    assertThat(client.clearExpiry("/expiry").expiresAtMillis()).isZero();
    assertThatThrownBy(() -> client.setExpiry("/none", ofSeconds(1)))
        .isInstanceOf(NoNodeException.class);
  }

  @Test
  void countsAndEphemerals_areThoseOfTheNamespace() throws InterruptedException {
    try (QuorateClient shop =
        QuorateClient.builder(ensemble.connectString()).namespace("/shop").build()) {
      shop.create("/e2", null, CreateMode.EPHEMERAL);
      shop.create("/e1", null, CreateMode.EPHEMERAL);
      assertThat(shop.ephemerals()).containsExactly("/e1", "/e2");
      assertThat(shop.subtreeCount("/")).isEqualTo(2);
      assertThatThrownBy(() -> shop.subtreeCount("/none")).isInstanceOf(NoNodeException.class);
    }
  }

  @Test
  void readsInAMulti_seeWhatTheOperationsBeforeThemDid() throws InterruptedException {
    MultiResult result =
        client.multi(
            Op.create("/read", "x".getBytes(UTF_8)),
            Op.get("/read"),
            Op.exists("/read/none"),
            Op.children("/read", "", 5));
    assertThat(result.znode(1).data()).isEqualTo("x".getBytes(UTF_8));
    assertThat(result.existence(2)).isEmpty();
    assertThat(result.children(3).names()).isEmpty();
    assertThatThrownBy(() -> client.multi(Op.delete("/read"), Op.get("/read")))
        .isInstanceOf(NoNodeException.class)
        .hasMessageContaining("operation 1 (get /read)");
  }
}
