package io.quorate.server.node;

import static io.quorate.data.CreateMode.PERSISTENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.statemachine.TestMove;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how servers isolate tenants: access control lists, the root, /zookeeper and quotas. */
class TenantRulesTest {
  private static final List<Acl> OF_ANN = List.of(new Acl(Acl.ALL, user("ann")));
  private static final String QUOTA = "/zookeeper/quota/t";
  private static final String LIMITS = QUOTA + "/zookeeper_limits";

  private TestEnsemble ensemble;

  private static Identity user(String name) {
    return new Identity(Identity.USER, name);
  }

  private void start(int servers, Object... settings) {
    Stream<Object> roles =
        Stream.of("auth.admins", "user:admin", "auth.operators", "user:operator");
    ensemble = new TestEnsemble(servers, Stream.concat(roles, Stream.of(settings)).toArray());
  }

  private TestClient open(String user) {
    return open(user, 1);
  }

  private TestClient open(String user, int server) {
    ensemble.awaitServing();
    TestClient client = new TestClient(ensemble, ensemble.server(server), "10.0.0.7");
    client.verified = List.of(user(user));
    client.send(TestClient.opening());
    ensemble.await("a session", () -> !client.all(ServerMessage.SessionOpened.class).isEmpty());
    return client;
  }

  /** Returns the error; null for success. */
  private ErrorCode write(TestClient client, WriteOp... ops) {
    long xid = client.write(ops.length == 1 ? ops[0] : new WriteOp.Multi(List.of(ops)));
    ensemble.settle();
    return client.result(xid) instanceof OpResult.Failure failure ? failure.code() : null;
  }

  private static WriteOp create(String path, String data) {
    return TestClient.create(path, data);
  }

  private static WriteOp protectedBy(String path, List<Acl> acl) {
    return new WriteOp.Create(path, null, PERSISTENT, acl, 0, 0);
  }

  private List<Acl> aclOf(TestClient admin, String path) {
    long xid = admin.read(new ReadOp.GetAcl(path));
    ensemble.settle();
    return ((OpResult.AclRead) admin.result(xid)).acl();
  }

  private void addTenant(TestClient admin, String limits) {
    assertThat(write(admin, protectedBy("/t", OF_ANN), create(QUOTA, ""), create(LIMITS, limits)))
        .isNull();
  }

  // --- inheritance -------------------------------------------------------------------------------

  @Test
  void missingParents_inherit() {
    start(3);
    TestClient ann = open("ann");
    write(ann, protectedBy("/t", OF_ANN));
    WriteOp deep = new WriteOp.Create("/t/a/b", null, PERSISTENT).withParents(2);

    assertThat(write(open("bob"), deep)).isEqualTo(ErrorCode.NO_AUTH);
    assertThat(write(ann, deep)).isNull();
    assertThat(aclOf(ann, "/t/a")).isEqualTo(OF_ANN);
    assertThat(aclOf(ann, "/t/a/b")).isEqualTo(OF_ANN);
  }

  @Test
  void createWithoutAList_inherits_alsoInMultisAndPipelines() {
    start(3);
    TestClient ann = open("ann");
    List<Acl> createOnly = List.of(new Acl(Acl.CREATE, user("ann")));

    ensemble.server(1).holdDisk(true);
    ann.write(protectedBy("/piped", OF_ANN));
    ann.write(create("/piped/a", ""));
    ann.write(create("/piped/a/b", ""));
    ensemble.server(1).holdDisk(false);
    write(ann, protectedBy("/multi", createOnly), create("/multi/a", ""));
    write(ann, create("/multi/a/b", ""));
    write(ann, create("/set", ""), new WriteOp.SetAcl("/set", OF_ANN, -1), create("/set/a", ""));
    write(ann, protectedBy("/piped/open", Acl.OPEN));

    TestClient admin = open("admin");
    assertThat(aclOf(admin, "/piped/a/b")).isEqualTo(OF_ANN);
    assertThat(aclOf(admin, "/multi/a/b")).isEqualTo(createOnly);
    assertThat(aclOf(admin, "/set/a")).isEqualTo(OF_ANN);
    assertThat(aclOf(admin, "/piped/open")).isEqualTo(Acl.OPEN);
  }

  // --- the root ----------------------------------------------------------------------------------

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void newEnsembleThatRequiresIdentities_refusesTheFirstCreateAtItsRoot(int server) {
    start(3, "auth.required", "on");

    assertThat(write(open("ann", server), create("/squat", ""))).isEqualTo(ErrorCode.NO_AUTH);
    assertThat(write(open("admin", server), protectedBy("/t", OF_ANN))).isNull();
    assertThat(ensemble.server(server).notices).noneMatch(text -> text.contains("ROOT IS OPEN"));
  }

  @Test
  void existingEnsemble_keepsItsOpenRoot_andReportsIt() {
    start(1);
    write(open("ann"), create("/old", ""));
    ensemble.config = ensemble.config.with("auth.required", "on");
    ensemble.server(1).crash();
    ensemble.server(1).restart();

    assertThat(aclOf(open("admin"), "/")).isEqualTo(Acl.OPEN);
    ensemble.run(100);
    assertThat(ensemble.server(1).notices)
        .filteredOn(text -> text.contains("ROOT IS OPEN"))
        .hasSize(1);
  }

  // --- /zookeeper --------------------------------------------------------------------------------

  /** A new kind of operation does not compile without examples. */
  private static Stream<WriteOp> changesOfTheSystem(WriteOp.Kind kind) {
    Stream<String> existing = Stream.of("/zookeeper", "/zookeeper/quota", QUOTA, LIMITS);
    return switch (kind) {
      case CREATE ->
          existing.flatMap(
              path -> Stream.of(create(path + "/x", ""), protectedBy(path + "/x", Acl.OPEN)));
      case DELETE -> Stream.of(new WriteOp.Delete(LIMITS, -1));
      case SET_DATA -> existing.map(path -> TestClient.set(path, "x"));
      case SET_ACL -> existing.map(path -> new WriteOp.SetAcl(path, OF_ANN, -1));
      case SET_EXPIRY -> Stream.of(QUOTA, LIMITS).map(path -> new WriteOp.SetExpiry(path, 1));
      case PURGE_HISTORY -> existing.map(WriteOp.PurgeHistory::new);
      case START_HISTORY -> existing.map(path -> new WriteOp.StartHistory(path));
      case KEEP_HISTORY ->
          existing.map(
              path ->
                  new WriteOp.Multi(
                      List.of(
                          new WriteOp.KeepHistory(path, 0, -1, -1), TestClient.set(path, "x"))));
      case LABEL ->
          existing.map(
              path ->
                  new WriteOp.Multi(
                      List.of(new WriteOp.Label(path, "a", ""), TestClient.set(path, "x"))));
      case CREATE_STAMPED ->
          existing.map(path -> new WriteOp.CreateStamped(path + "/{serial}", null, 0, 0));
      case MOVE -> existing.map(path -> TestMove.of(path, "/").build());
      case CHECK_VERSION, CHECK_CZXID, CHECK_SIZE, READ -> Stream.of();
      case MULTI ->
          Stream.of(new WriteOp.Multi(List.of(create("/t/a", ""), new WriteOp.Delete(LIMITS, -1))));
    };
  }

  @ParameterizedTest
  @EnumSource(
      value = WriteOp.Kind.class,
      mode = EnumSource.Mode.EXCLUDE,
      names = {"CHECK_VERSION", "CHECK_CZXID", "CHECK_SIZE", "READ"})
  void tenantsAndViewers_changeNothingBelowZookeeper(WriteOp.Kind kind) {
    start(1, "auth.viewers", "user:viewer");
    addTenant(open("admin"), "countHardLimit=10");

    for (TestClient client : List.of(open("ann"), open("viewer"))) {
      assertThat(changesOfTheSystem(kind))
          .isNotEmpty()
          .allSatisfy(op -> assertThat(write(client, op)).isEqualTo(ErrorCode.NO_AUTH));
    }
  }

  @Test
  void operator_changesOnlyQuotas_andWithoutAuthenticationEverybodyDoes() {
    start(1);
    addTenant(open("admin"), "countHardLimit=10");
    assertThat(write(open("operator"), TestClient.set(LIMITS, "countHardLimit=9"))).isNull();
    assertThat(write(open("operator"), create("/zookeeper/x", ""))).isEqualTo(ErrorCode.NO_AUTH);
    assertThat(write(open("operator"), create(QUOTA + "/x", "x".repeat(1_000))))
        .isEqualTo(ErrorCode.NO_AUTH);

    ensemble = new TestEnsemble(1);
    assertThat(write(open("ann"), create(QUOTA, ""), create(LIMITS, "count=5"))).isNull();
  }

  // --- quotas ------------------------------------------------------------------------------------

  @Test
  void quotaOfBytes_countsLongPathsAndLists_alsoAfterARestart() {
    start(1, "snapshot.every.commands", 2);
    addTenant(open("admin"), "byteHardLimit=10000");
    TestClient ann = open("ann");
    List<Acl> large =
        IntStream.range(0, 500)
            .mapToObj(i -> new Acl(Acl.ALL, user(i == 0 ? "ann" : "user" + i)))
            .toList();
    String longPath = "/t/" + "n".repeat(6_000);

    assertThat(write(ann, create("/t/small", ""), protectedBy("/t/list", large))).isNull();
    List<WriteOp> evasions =
        List.of(
            create(longPath, ""),
            create("/t/list/inherits", ""),
            protectedBy("/t/second", large),
            new WriteOp.SetAcl("/t/small", large, -1),
            new WriteOp.SetAcl("/t", large, -1),
            TestClient.set("/t/small", "x".repeat(6_000)));
    assertThat(evasions)
        .allSatisfy(op -> assertThat(write(ann, op)).isEqualTo(ErrorCode.QUOTA_EXCEEDED));

    ensemble.run(1_000);
    assertThat(ensemble.server(1).storage.newestSnapshot()).isNotZero();
    ensemble.server(1).crash();
    ensemble.server(1).restart();
    TestClient again = open("ann");
    assertThat(evasions)
        .allSatisfy(op -> assertThat(write(again, op)).isEqualTo(ErrorCode.QUOTA_EXCEEDED));

    assertThat(write(again, new WriteOp.SetAcl("/t/list", OF_ANN, -1), create(longPath, "")))
        .isNull();
    assertThat(write(again, create(longPath + "/a", ""))).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    assertThat(write(again, new WriteOp.Delete(longPath, -1))).isNull();
    assertThat(write(again, TestClient.set("/t/small", "x".repeat(10_000)))).isNull();
  }

  @Test
  void fullMemory_stillLetsAnAdminChangeMembersQuotasAndLists() {
    start(1, "limits.memory.budget", 200_000, "insecure", "yes");
    TestClient admin = open("admin");
    ErrorCode full = null;
    for (int i = 0; full != ErrorCode.OVERLOADED; i++) {
      TestClient filler = open("ann");
      full = write(filler, create("/n" + i, "x".repeat(4_000)));
      filler.drop();
    }

    assertThat(write(admin, create(QUOTA, ""), create(LIMITS, "countHardLimit=1"))).isNull();
    assertThat(write(admin, new WriteOp.SetAcl("/n0", OF_ANN, -1))).isNull();
    long read = admin.read(new ReadOp.Get("/zookeeper/config"));
    ensemble.settle();
    String members = admin.text(read);
    assertThat(write(admin, TestClient.set("/zookeeper/config", members))).isNull();
    assertThat(write(admin, create("/data", ""))).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(write(open("ann"), new WriteOp.SetAcl("/n1", OF_ANN, -1)))
        .isEqualTo(ErrorCode.OVERLOADED);
  }
}
