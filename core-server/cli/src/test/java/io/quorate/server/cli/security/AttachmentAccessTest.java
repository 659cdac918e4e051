package io.quorate.server.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.Op;
import io.quorate.client.ProtectedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.WatchScope;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.recipes.internal.report.Report;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.stored.RecordCodec;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * The permissions of reports, candidates and policies at a secured server. Each test has a tenant
 * with an owner and a reader. The users app and deployer have permissions for only one value in it.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AttachmentAccessTest {
  private static final List<String> USERS =
      List.of("owner", "reader", "app", "deployer", "stranger");
  private static final byte[] DATA = {'x'};
  private static final Duration LONG = EmbeddedEnsemble.WAIT_TIMEOUT;

  private final Map<String, QuorateClient> clients = new ConcurrentHashMap<>();
  private EmbeddedEnsemble ensemble;
  private Path auditLog;
  private int tenants;
  private String tenant;
  private String value;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    List<String> users =
        Stream.concat(Stream.of("admin"), USERS.stream())
            .map(it -> Users.tokenLine(it, it))
            .toList();
    auditLog = directory.resolve("audit.log");
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .setting("auth.users.file", Files.write(directory.resolve("users"), users).toString())
            .setting("auth.required", "on")
            .setting("auth.admins", "user:admin")
            .setting("audit.file", auditLog.toString())
            .start();
  }

  @AfterAll
  void stop() {
    ensemble.close();
  }

  @BeforeEach
  void addTenant() throws InterruptedException {
    tenants++;
    tenant = "/t" + tenants;
    value = tenant + "/config/db";
    run("tenant add " + tenant + " --owner user:owner --reader user:reader --znodes 30");
    List<Acl> acl =
        List.of(acl(Acl.ALL, "owner"), acl(Acl.READ, "app"), acl(Acl.READ | Acl.WRITE, "deployer"));
    as("owner")
        .multi(
            Op.keepHistory(value, 2, -1, -1),
            Op.create(value, DATA, CreateOptions.DEFAULT.withParents().withAcl(acl)));
  }

  private static Acl acl(int permissions, String user) {
    return new Acl(permissions, new Identity(Identity.USER, user));
  }

  private QuorateClient connect(String user, String namespace) {
    return ensemble.client(
        ensemble.clientBuilder(user).credential("token", user).namespace(namespace));
  }

  private QuorateClient as(String user) {
    return clients.computeIfAbsent(user, name -> connect(name, "/"));
  }

  private CommandRun run(String line) {
    return CommandRun.withInput(
        "", ensemble.connectString(), (line + " --auth token:admin").split(" "));
  }

  private static Op file(String entry) {
    return Op.create(entry, DATA, CreateMode.EPHEMERAL);
  }

  /** Returns the users that may send these operations. A last one makes each transaction fail. */
  private List<String> whoMay(Op... ops) throws InterruptedException {
    List<Op> all = new ArrayList<>(List.of(ops));
    all.add(Op.check("/", -1));
    List<String> permitted = new ArrayList<>();
    for (String user : USERS) {
      try {
        as(user).multi(all);
      } catch (NoAuthException e) {
        if (e.opIndex() == ops.length) {
          permitted.add(user);
        }
      }
    }
    return permitted;
  }

  @Test
  void report_needsRead_andOnlyItsSessionChangesIt() throws InterruptedException {
    String report = Topics.READERS.entry(value, "r");
    assertThat(whoMay(file(report))).containsExactly("owner", "app", "deployer");
    assertThat(whoMay(file(Topics.CALLERS.entry(tenant + "/missing/a", "r"))))
        .containsExactly("owner", "reader");
    assertThat(whoMay(file(Topics.READERS.entry("/missing", "r")))).isEmpty();

    as("app").multi(file(report));
    assertThat(whoMay(Op.get(report))).containsExactly("owner", "app", "deployer");
    assertThat(whoMay(Op.children(Topics.READERS.folder(tenant), "", 9)))
        .containsExactly("owner", "reader");
    assertThat(whoMay(Op.children(Topics.READERS.folder("/"), "", 9))).isEmpty();
    assertThat(whoMay(Op.set(report, DATA))).containsExactly("app");
    assertThatThrownBy(() -> connect("app", "/").delete(report))
        .isInstanceOf(NoAuthException.class);

    as("owner").setAcl(value, List.of(acl(Acl.ALL, "stranger")));
    assertThat(whoMay(Op.check(report, 0))).containsExactly("app", "stranger");
    assertThat(whoMay(Op.delete(report))).containsExactly("app");
    as("admin").delete(report);
  }

  @Test
  void candidate_needsWrite_andNeverGetsMoreReadersThanItsValue() throws InterruptedException {
    String candidate = Topics.CANDIDATES.entry(value, "c");
    Op progress = file(Topics.ROLLOUTS.entry(tenant, "p"));
    assertThat(whoMay(file(candidate))).containsExactly("owner", "deployer");
    assertThat(whoMay(file(candidate), progress)).containsExactly("owner");
    assertThat(whoMay(file(Topics.CANDIDATES.entry(value + "2", "c")))).containsExactly("owner");

    as("deployer").multi(file(candidate));
    assertThat(whoMay(Op.get(candidate))).containsExactly("owner", "app", "deployer");
    assertThat(whoMay(Op.set(candidate, DATA))).containsExactly("deployer");
    assertThat(whoMay(Op.delete(candidate))).containsExactly("owner", "deployer");

    as("owner").delete(value);
    as("owner").multi(file(candidate + "-rollback"));
    assertThat(whoMay(Op.set(candidate, DATA))).isEmpty();
    assertThat(whoMay(Op.get(candidate + "-rollback"))).containsExactly("owner");
    assertThat(as("reader").childrenData(ZnodePath.parent(candidate), "", 9).children())
        .hasSize(2)
        .allMatch(it -> it.znode() == null);
  }

  @Test
  void events_reachTheReadersOfTheSubject_butNoWatchAbove() throws InterruptedException {
    String candidate = Topics.CANDIDATES.entry(value, "c");
    BlockingQueue<ZnodeEvent> app = watch("app", Topics.CANDIDATES.folder(value));
    BlockingQueue<ZnodeEvent> reader = watch("reader", candidate);
    BlockingQueue<ZnodeEvent> root = watch("admin", "/");

    as("owner").multi(file(candidate));
    as("owner").multi(Op.delete(value), Op.delete(candidate));
    long open = as("owner").multi(Op.create(value, DATA), file(candidate)).zxid();

    assertThat(next(app).path()).isEqualTo(ZnodePath.parent(candidate));
    assertThat(Reports.dataOf(next(app).znode())).isEqualTo(DATA);
    assertThat(next(app))
        .extracting(ZnodeEvent::type, ZnodeEvent::path)
        .containsExactly(ZnodeEvent.Type.DELETED, candidate);
    assertThat(next(reader).zxid()).isEqualTo(open);
    assertThat(Stream.generate(() -> next(root).path()).takeWhile(path -> !path.equals(value)))
        .noneMatch(Attachments::contains);
  }

  private BlockingQueue<ZnodeEvent> watch(String user, String path) throws InterruptedException {
    BlockingQueue<ZnodeEvent> events = new LinkedBlockingQueue<>();
    as(user).watch(path, WatchScope.RECURSIVE, events::add).await();
    return events;
  }

  private <T> T next(BlockingQueue<T> queue) {
    ensemble.await("an event", () -> !queue.isEmpty());
    return queue.remove();
  }

  @Test
  void policy_needsAdmin_andLetsOnlyRolloutsRollbacksAndForcePass() throws Exception {
    String policy = Protection.pathOf(tenant);
    assertThat(whoMay(Op.create(Protection.pathOf(value), DATA))).containsExactly("owner");
    Quorate.on(as("owner")).releases(tenant).setPolicy("", Stages.parse("100%"));
    assertThat(whoMay(Op.set(policy, DATA))).containsExactly("owner");
    assertThat(whoMay(Op.delete(policy))).containsExactly("owner");
    assertThat(whoMay(Op.get(policy))).isEqualTo(USERS);

    QuorateClient owner = connect("owner", tenant);
    Op set = Op.set("/config/db", DATA);
    String candidate = Topics.CANDIDATES.entry(value, "c");
    owner.multi(file(candidate));
    assertThat(owner.spi().withoutNamespace().spi().forRecipes().exists(value)).isPresent();
    for (List<Op> ops :
        List.of(
            List.of(set),
            List.of(Op.label("/config", ReleaseLabel.PLAIN, ""), set),
            List.of(Op.label("/other", ReleaseLabel.FORCED, ""), Op.create("/other", null), set),
            List.of(Op.set("/config/db", null)),
            List.of(Op.set("/config", DATA)),
            List.of(Op.delete("/config/db")),
            List.of(Op.setExpiry("/config/db", LONG)),
            List.of(Op.delete(candidate), Op.create("/config/other", DATA)))) {
      assertThatThrownBy(() -> owner.multi(ops), "%s", ops).isInstanceOf(ProtectedException.class);
    }
    assertThat(run("set " + value + " 1").err()).contains("--force");
    for (String kind : ReleaseLabel.UNDER_POLICY) {
      owner.multi(Op.label("/config", kind, ""), set);
    }

    assertThat(Quorate.on(owner).releases("/config").list())
        .map(Release::isForced)
        .startsWith(true, false, true, false);
    ensemble.await("the audit line", () -> audited().contains("\"detail\":\"forced-release\""));
  }

  private String audited() {
    try {
      return Files.readString(auditLog);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void policy_sparesLocks_stopsRm_andEndsWithItsTenant() throws InterruptedException {
    as("owner").create(Protection.pathOf(tenant + "/config"), DATA);
    try (Quorate owner = Quorate.on(connect("owner", tenant))) {
      owner.lock("/config/lock").lockDelay(LONG).acquire(LONG).close();
      owner.lock("/config/lock").acquire(LONG).close();
      assertThatThrownBy(() -> owner.semaphore("/config/permits", 2).acquire(LONG))
          .as("its limit would look like a value")
          .isInstanceOf(ProtectedException.class);
      owner.client().create("/beside", DATA);
    }

    assertThat(run("rm -r " + tenant).err()).contains(tenant + "/config has a policy");
    assertThat(run("rm -r " + value).err()).contains(tenant + "/config has a policy");
    assertThat(run("list -R " + tenant).out()).contains(tenant + "/beside");
    assertThat(run("tenant remove -r " + tenant).err()).isEmpty();
    assertThat(as("admin").exists(Protection.ALL.folder(tenant))).isEmpty();
  }

  @Test
  void zooKeeperClient_seesNoAttachment_andObeysAPolicy() throws Exception {
    as("owner").create(Protection.pathOf(value), DATA);
    ZooKeeper zooKeeper = new ZooKeeper(ensemble.connectString(), 30_000, event -> {});
    try {
      zooKeeper.addAuthInfo("token", "admin".getBytes(StandardCharsets.UTF_8));
      assertThat(zooKeeper.getChildren("/zookeeper", false)).containsOnly("config", "quota");
      assertThat(zooKeeper.exists("/zookeeper", false).getNumChildren()).isEqualTo(2);
      assertThatThrownBy(() -> zooKeeper.setData(value, DATA, -1))
          .isInstanceOf(KeeperException.NoAuthException.class);
    } finally {
      zooKeeper.close();
    }
  }

  @Test
  void report_hasItsAuthor_andReturnsInTheNextSession() throws Exception {
    Reports<String> reports =
        new Reports<>(
            Topics.READERS,
            RecordCodec.plain(new StoredFormat("The report about", 1, ""), Codec.TEXT),
            Reports.Unreadable::problem);
    QuorateClient app = connect("app", "/");
    Supplier<List<Reports.Filed<String>>> all =
        () -> RemoteTree.read(as("owner"), tree -> reports.read(tree, value, 9)).join();

    try (Report<String> report = new Report<>(app, reports, value, () -> "a")) {
      report.changed();
      ensemble.await("the report", () -> !all.get().isEmpty());
      long first = app.sessionId();
      assertThat(all.get())
          .extracting(Reports.Filed::author, Reports.Filed::value, Reports.Filed::session)
          .containsExactly(tuple("user:app", "a", first));

      ensemble.expireSession(app);
      ensemble.await(
          "the next report", () -> all.get().stream().anyMatch(it -> it.session() > first));
    }
    ensemble.await("its removal", () -> all.get().isEmpty());
  }
}
