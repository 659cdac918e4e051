package io.quorate.server.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.ZnodeAcl;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.server.access.Access;
import io.quorate.server.access.AclText;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.znode.Subtree;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quorate tenant} changes existing znodes, and gives nobody more than it was told to. */
@Tag("slow")
class TenantChangesTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final String ADD = "tenant add shop --owner user:ann";

  @TempDir private Path directory;
  private EmbeddedEnsemble ensemble;
  private QuorateClient admin;
  private QuorateClient ann;
  private QuorateClient bob;

  @BeforeEach
  void start() throws IOException {
    List<String> users =
        Stream.of("admin", "ann", "bob").map(name -> Users.tokenLine(name, name)).toList();
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .setting("auth.users.file", Files.write(directory.resolve("users"), users).toString())
            .setting("auth.required", "on")
            .setting("auth.admins", "user:admin")
            .start();
    admin = client("admin");
    ann = client("ann");
    bob = client("bob");
  }

  @AfterEach
  void stop() {
    ensemble.close();
  }

  private QuorateClient client(String user) {
    return ensemble.client(ensemble.clientBuilder(user).credential("token", user));
  }

  private CommandRun run(String line) {
    return CommandRun.of(ensemble.connectString(), (line + " --auth token:admin").split(" "));
  }

  /** Returns the warnings. */
  private String succeed(String line) {
    CommandRun run = run(line);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.err();
  }

  private void store(String... paths) throws InterruptedException {
    for (String path : paths) {
      admin.create(path, "a: 1".getBytes(UTF_8), CreateOptions.DEFAULT.withParents());
    }
  }

  private Map<String, ZnodeAcl> lists(String root) throws InterruptedException {
    Map<String, ZnodeAcl> lists = new TreeMap<>();
    Subtree.Walk walk = new Subtree(admin, root).walk();
    for (String path = walk.next(); path != null; path = walk.next()) {
      lists.put(path, admin.getAcl(path));
    }
    return lists;
  }

  private List<String> valuesFor(QuorateClient client) throws InterruptedException {
    var identities = client.whoAmI();
    return lists("/config").entrySet().stream()
        .filter(it -> it.getValue().stat().dataLength() > 0 && !it.getKey().contains("/."))
        .filter(it -> Access.allows(it.getValue().acl(), Acl.READ, identities))
        .map(it -> it.getKey().substring("/config/".length()))
        .toList();
  }

  @Test
  void secondOwner_getsTheExistingZnodes_andThoseCreatedMeanwhile() throws InterruptedException {
    succeed(ADD);
    store("/config/shop/db/url");
    ann.create("/shop/own", null, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));
    Quorate.on(ann).register("shop", Instance.at("a", 1)).start().await(LONG);

    CompletableFuture<String> added =
        CompletableFuture.supplyAsync(() -> succeed("tenant add shop --owner user:bob"));
    for (int i = 0; !added.isDone(); i++) {
      ann.create("/shop/" + i % 5 + "/" + i + "/a", null, CreateOptions.DEFAULT.withParents());
    }

    assertThat(added.join()).isEmpty();
    Map<String, String> expected =
        Map.of(
            "/shop", "user:ann:cdrwa,user:bob:cdrwa",
            "/config/shop", "user:ann:r,user:bob:r",
            "/services/shop", "world:anyone:r,user:ann:cdrw,user:bob:cdrw");
    for (String root : expected.keySet()) {
      assertThat(lists(root))
          .hasSizeGreaterThan(1)
          .allSatisfy(
              (path, found) ->
                  assertThat(found.acl()).as(path).isEqualTo(AclText.parse(expected.get(root))));
    }
  }

  @Test
  void laterReader_getsMoreChildrenThanOnePage() throws InterruptedException {
    succeed(ADD);
    Stream.iterate(0, i -> i + 1)
        .limit(600)
        .map(i -> ann.createAsync("/shop/" + i, null, CreateOptions.DEFAULT))
        .toList()
        .forEach(CompletableFuture::join);

    succeed(ADD + " --reader user:bob");

    assertThat(lists("/shop").values())
        .extracting(ZnodeAcl::acl)
        .hasSize(601)
        .containsOnly(AclText.parse("user:ann:cdrwa,user:bob:r"));
  }

  @Test
  void repeatedCommand_changesNothing_andUndoesNoRestriction() throws InterruptedException {
    String add = ADD + " --reader user:bob";
    succeed(add + " --znodes 7");
    ann.create("/shop/secret", null, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));
    succeed("set-acl /services/shop user:ann:cdrw");
    Map<String, ZnodeAcl> before = lists("/");

    assertThat(succeed(add)).isEmpty();

    assertThat(lists("/")).isEqualTo(before);
  }

  @Test
  void existingConfiguration_getsOnlyTheReadersThatItsNameImplies() throws InterruptedException {
    for (String key :
        List.of("application.yml", "application-prod.yml", "shop.yml", "shop,prod/a", "shop/a")) {
      store("/config/" + key);
    }
    store("/config/shop-api.yml", "/config/shopping/a");

    assertThat(succeed(ADD + " --profiles prod"))
        .contains("2 existing children keep their readers");

    assertThat(valuesFor(bob)).containsExactly("application-prod.yml", "application.yml");
    assertThat(valuesFor(ann)).hasSize(5).doesNotContain("shop-api.yml", "shopping/a");
  }

  @Test
  void earlierHolderOfTheName_losesIt() throws InterruptedException {
    succeed("create /services --acl world:anyone:cdrwa");
    bob.create("/services/shop", null, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));
    bob.create("/services/shop/fake", null);

    succeed("create /config --acl world:anyone:cdrwa");
    bob.create("/config/shop", null, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));

    assertThat(succeed(ADD)).contains("every client can change /services", "already has instances");

    assertThatThrownBy(() -> bob.get("/config/shop")).isInstanceOf(NoAuthException.class);
    assertThatThrownBy(() -> bob.set("/services/shop/fake", new byte[1]))
        .isInstanceOf(NoAuthException.class);
    ann.delete("/services/shop/fake");
  }

  @Test
  void foreignZnode_andServiceThatWouldDisappear_areRefused() throws InterruptedException {
    admin.create("/kafka", null);
    admin.create("/services/shop", null, CreateOptions.of(CreateMode.CONTAINER).withParents());
    store("/services/shop/a");
    Map<String, ZnodeAcl> before = lists("/");

    assertThat(run("tenant add kafka --owner user:ann").err()).contains("is not a tenant");
    assertThat(run(ADD).err()).contains("is a container with instances");
    assertThat(lists("/")).isEqualTo(before);

    admin.delete("/services/shop/a");
    succeed(ADD);
    assertThat(admin.getLifetime("/services/shop").container()).isFalse();
  }

  @Test
  void missingInstance_isVisibleToOthers() throws InterruptedException {
    succeed(ADD);
    Discovery shop = Quorate.on(bob).discover("shop").start();
    shop.await(LONG);
    byte[] instance = "{\"address\":\"a\"}".getBytes(UTF_8);
    ann.create(
        "/services/shop/a", instance, CreateOptions.of(CreateMode.EPHEMERAL_TTL).withTtl(LONG));

    ensemble.expireSession(ann);

    ensemble.await("a missing instance", () -> shop.instances().missing().size() == 1);
    assertThatThrownBy(() -> bob.delete("/services/shop/.quorate-missing/a"))
        .isInstanceOf(NoAuthException.class);
  }

  @Test
  void tenantWithAHeldLock_isNotRemoved() throws InterruptedException {
    succeed(ADD);
    store("/services/shop/a");
    try (Grant grant = Quorate.on(admin).lock("/shop/locks/a").acquire()) {
      assertThat(run("tenant remove -r shop").err()).contains("quorate break /shop/locks/a");

      assertThat(admin.exists("/services/shop/a")).isPresent();
      assertThat(grant.isHeld()).isTrue();
    }
    succeed("tenant remove -r shop");
  }

  @Test
  void removedTenant_losesEverything_andItsSuccessorStartsClean() throws InterruptedException {
    succeed(ADD);
    store("/config/shop/password", "/services/shop/a");

    assertThat(run("tenant remove shop").err()).contains("/services/shop has data");
    succeed("tenant remove -r shop");

    assertThat(admin.children("/services").names()).isEmpty();
    assertThat(admin.children("/zookeeper/quota").names()).isEmpty();
    succeed("tenant add shop --owner user:bob");
    assertThat(valuesFor(ann)).isEmpty();
    assertThat(valuesFor(bob)).containsExactly("shop/password");
  }
}
