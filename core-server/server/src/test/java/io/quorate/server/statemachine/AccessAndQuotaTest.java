package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.tree.AppliedChange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the effects of access control lists and quotas beyond allowing and refusing requests. */
class AccessAndQuotaTest {
  private static final Identity ANN = Identity.digest("ann", "1");
  private static final Identity BOB = Identity.digest("bob", "2");
  private static final Identity HERE = new Identity("ip", "10.0.0.7");
  private static final List<Acl> ANN_ALL_WORLD_READ =
      List.of(new Acl(Acl.ALL, ANN), new Acl(Acl.READ, Identity.ANYONE));

  private static final Identity OPERATOR = new Identity(Identity.SUPER, "");

  private final Subject subject = new Subject();

  private OpResult create(String path, List<Acl> acl, Identity... who) {
    return subject.write(
        List.of(who), new WriteOp.Create(path, new byte[3], CreateMode.PERSISTENT, acl, 0, 0));
  }

  private OpResult createWithoutQuotas(String path, String text) {
    WriteOp create =
        new WriteOp.Create(path, text.getBytes(StandardCharsets.UTF_8), CreateMode.PERSISTENT);
    return subject.write(create, false, Command.Write.NO_CEILING);
  }

  private OpResult read(ReadOp op, Identity... who) {
    return subject.machine.read(op, new Requester(subject.session, List.of(who)));
  }

  private void limit(String subtree, String text) {
    assertThat(limit(subtree, text, OPERATOR)).isInstanceOf(OpResult.Created.class);
  }

  private OpResult limit(String subtree, String text, Identity... who) {
    String znode = "/zookeeper/quota" + subtree;
    if (!subtree.isEmpty()) {
      subject.create(znode);
    }
    return subject.write(
        List.of(who),
        new WriteOp.Create(
            znode + "/zookeeper_limits", text.getBytes(US_ASCII), CreateMode.PERSISTENT));
  }

  private OpResult setLimit(String subtree, String text, Identity... who) {
    return subject.write(
        List.of(who),
        new WriteOp.SetData(
            "/zookeeper/quota" + subtree + "/zookeeper_limits", text.getBytes(US_ASCII), -1));
  }

  private OpResult unlimit(String subtree, Identity... who) {
    return subject.write(
        List.of(who), new WriteOp.Delete("/zookeeper/quota" + subtree + "/zookeeper_limits", -1));
  }

  private static OpResult.Failure exceeded(long limit, long found) {
    return new OpResult.Failure(ErrorCode.QUOTA_EXCEEDED, 0, limit, found);
  }

  // --- access ------------------------------------------------------------------------------------

  @Test
  void hashes_areShownToWhoeverMayChangeTheList_andMaskedForOthers() {
    create("/a", ANN_ALL_WORLD_READ);
    assertThat(((OpResult.AclRead) read(new ReadOp.GetAcl("/a"), ANN)).acl())
        .isEqualTo(ANN_ALL_WORLD_READ);
    OpResult.AclRead masked = (OpResult.AclRead) read(new ReadOp.GetAcl("/a"), HERE);
    assertThat(masked.acl())
        .containsExactly(
            new Acl(Acl.ALL, new Identity("digest", "ann:x")), ANN_ALL_WORLD_READ.get(1));
    OpResult.MultiDone inMulti =
        (OpResult.MultiDone) subject.multi(new WriteOp.Read(new ReadOp.GetAcl("/a")));
    assertThat(inMulti.results()).containsExactly(masked);
    assertThat(((OpResult.Identities) read(new ReadOp.WhoAmI(), HERE, ANN)).identities())
        .containsExactly(HERE, new Identity("digest", "ann:x"));
  }

  @Test
  void auth_isStoredAsTheCreatorsAuthenticatedIdentities() {
    create("/mine", Acl.CREATOR_ALL, HERE, ANN);
    assertThat(((OpResult.AclRead) read(new ReadOp.GetAcl("/mine"), ANN)).acl())
        .containsExactly(new Acl(Acl.ALL, ANN));
    assertThat(create("/ours", Acl.CREATOR_ALL, HERE)).isEqualTo(invalidAt(1));
  }

  @Test
  void listThatIsNotValid_isRefusedWithThePlaceOfTheEntryAtFault() {
    Acl bad = new Acl(Acl.ALL, new Identity("digest", "ann"));
    assertThat(create("/a", List.of(Acl.OPEN.get(0), bad, bad))).isEqualTo(invalidAt(2));
    assertThat(create("/a", List.of())).isEqualTo(invalidAt(0));
    create("/a", Acl.OPEN);
    assertThat(subject.write(new WriteOp.SetAcl("/a", List.of(bad), -1))).isEqualTo(invalidAt(1));
  }

  private static OpResult invalidAt(int place) {
    return new OpResult.Failure(ErrorCode.INVALID_ACL, 0, 0, place);
  }

  @Test
  void setAcl_countsInTheAversionAndNowhereElse_andNobodyIsTold() {
    create("/a", Acl.OPEN);
    ZnodeStat before = subject.stat("/a");
    OpResult set = subject.write(List.of(ANN), new WriteOp.SetAcl("/a", Acl.CREATOR_ALL, 0));
    assertThat(subject.events()).isEmpty();
    assertThat(set)
        .isEqualTo(
            new OpResult.Changed(
                new ZnodeStat(
                    before.czxid(),
                    before.mzxid(),
                    before.pzxid(),
                    before.ctimeMillis(),
                    before.mtimeMillis(),
                    0,
                    0,
                    1,
                    0,
                    3,
                    0,
                    0)));
    assertThat(subject.write(List.of(ANN), new WriteOp.SetAcl("/a", Acl.OPEN, 0)))
        .isEqualTo(new OpResult.Failure(ErrorCode.BAD_VERSION, 0, 0, 1));
    assertThat(subject.machine.digest()).isEqualTo(subject.machine.digestAnew());
  }

  @Test
  void children_doNotInherit() {
    create("/a", List.of(new Acl(Acl.CREATE, Identity.ANYONE)));
    create("/a/b", Acl.OPEN);
    assertThat(read(new ReadOp.Get("/a"))).isEqualTo(Subject.failure(ErrorCode.NO_AUTH));
    assertThat(read(new ReadOp.Get("/a/b"))).isInstanceOf(OpResult.Data.class);
  }

  @Test
  void changes_carryTheListOfTheZnodeConcerned() {
    List<Acl> parent = List.of(new Acl(Acl.ALL, ANN));
    create("/p", parent, ANN);
    create("/p/k", ANN_ALL_WORLD_READ, ANN);
    long made = subject.zxid();
    assertThat(subject.events())
        .containsExactly(
            new AppliedChange(WatchEvent.Type.NODE_CREATED, "/p/k", made, ANN_ALL_WORLD_READ),
            new AppliedChange(WatchEvent.Type.NODE_CHILDREN_CHANGED, "/p", made, parent));
    subject.write(List.of(ANN), new WriteOp.SetData("/p/k", null, -1));
    assertThat(subject.events())
        .containsExactly(
            new AppliedChange(
                WatchEvent.Type.NODE_DATA_CHANGED, "/p/k", subject.zxid(), ANN_ALL_WORLD_READ));
    subject.write(List.of(ANN), new WriteOp.Delete("/p/k", -1));
    assertThat(subject.events())
        .containsExactly(
            new AppliedChange(
                WatchEvent.Type.NODE_DELETED, "/p/k", subject.zxid(), ANN_ALL_WORLD_READ),
            new AppliedChange(WatchEvent.Type.NODE_CHILDREN_CHANGED, "/p", subject.zxid(), parent));
  }

  @Test
  void builtInZnodes_haveTheirLists() {
    for (String path : List.of("/", "/zookeeper", "/zookeeper/quota")) {
      assertThat(((OpResult.AclRead) read(new ReadOp.GetAcl(path))).acl()).isEqualTo(Acl.OPEN);
    }
    assertThat(((OpResult.AclRead) read(new ReadOp.GetAcl("/zookeeper/config"))).acl())
        .isEqualTo(Acl.READ_ONLY);
  }

  // --- reads inside a multi ----------------------------------------------------------------------

  @Test
  void readsInAMulti_seeWhatWasDoneBefore_andCanBeRepeated() {
    WriteOp.Multi multi =
        new WriteOp.Multi(
            List.of(
                new WriteOp.Create("/d", new byte[] {7}, CreateMode.PERSISTENT),
                new WriteOp.Create("/d/e", null, CreateMode.EPHEMERAL),
                new WriteOp.Read(new ReadOp.Get("/d")),
                new WriteOp.Read(new ReadOp.Children("/d", "", 10)),
                new WriteOp.Read(new ReadOp.SubtreeCount("/d")),
                new WriteOp.Read(new ReadOp.Ephemerals("/", "", 10)),
                new WriteOp.Delete("/d/e", -1),
                new WriteOp.Read(new ReadOp.Ephemerals("/", "", 10)),
                new WriteOp.Read(new ReadOp.Exists("/d/e"))));
    OpResult.MultiDone done = (OpResult.MultiDone) subject.write(multi);
    List<OpResult> results = done.results();
    assertThat(((OpResult.Data) results.get(2)).data()).containsExactly(7);
    assertThat(((OpResult.ChildNames) results.get(3)).names()).containsExactly("e");
    assertThat(results.get(4)).isEqualTo(new OpResult.Count(1));
    assertThat(results.get(5)).isEqualTo(new OpResult.Paths(List.of("/d/e"), false));
    assertThat(results.get(7)).isEqualTo(new OpResult.Paths(List.of(), false));
    assertThat(results.get(8)).isEqualTo(new OpResult.Existence(null));
    subject.writeAs(subject.session, 1, new WriteOp.Delete("/d", -1));
    assertThat(subject.last.answer()).usingRecursiveComparison().isEqualTo(done);
    assertThat(subject.last.changes()).isEmpty();
  }

  @Test
  void failingRead_failsTheMulti_andTheIndexesGoBack() {
    subject.create("/e", CreateMode.EPHEMERAL);
    subject.write(new WriteOp.Create("/c", null, CreateMode.CONTAINER));
    OpResult failed =
        subject.multi(
            new WriteOp.Delete("/e", -1),
            new WriteOp.Create("/c/k", null, CreateMode.EPHEMERAL),
            new WriteOp.SetExpiry("/c", 5),
            new WriteOp.Read(new ReadOp.Get("/none")));
    assertThat(failed).isEqualTo(new OpResult.Failure(ErrorCode.NO_NODE, 3, 0, 0));
    assertThat(subject.machine.sessions.ephemerals().paths(subject.session)).containsExactly("/e");
    assertThat(subject.machine.emptyContainers("", 9, Long.MAX_VALUE).targets()).hasSize(1);
    assertThat(subject.machine.dueAt(Long.MAX_VALUE, 9)).isEmpty();
    assertThat(subject.machine.digest()).isEqualTo(subject.machine.digestAnew());
  }

  @Test
  void readsBeyondAFrame_areRefusedWithTheirIndex() {
    subject.write(new WriteOp.Create("/big", new byte[700_000], CreateMode.PERSISTENT));
    WriteOp get = new WriteOp.Read(new ReadOp.Get("/big"));
    assertThat(subject.multi(new WriteOp.CheckVersion("/", -1), get))
        .isInstanceOf(OpResult.MultiDone.class);
    OpResult.Failure twice =
        (OpResult.Failure) subject.multi(get, get, new WriteOp.SetData("/big", null, -1));
    assertThat(twice.code()).isEqualTo(ErrorCode.RESULT_TOO_LARGE);
    assertThat(twice.opIndex()).isEqualTo(1);
    assertThat(subject.write(get)).isEqualTo(Subject.failure(ErrorCode.BAD_ARGUMENTS));
    subject.write(new WriteOp.SetData("/big", new byte[DataLimits.DATA_BYTES_MAX], -1));
    assertThat(subject.multi(new WriteOp.CheckVersion("/", -1), get))
        .as("the largest data can be read in a multi, too")
        .isInstanceOf(OpResult.MultiDone.class);
  }

  // --- quotas ------------------------------------------------------------------------------------

  @Test
  void hardLimits_holdForTheWholeSubtree_andForWhatGrowsOnly() {
    subject.create("/q");
    limit("/q", "count=-1,bytes=-1=;byteHardLimit=10;countHardLimit=3");
    assertThat(create("/q/a", Acl.OPEN)).isInstanceOf(OpResult.Created.class);
    assertThat(create("/q/a/b", Acl.OPEN)).isInstanceOf(OpResult.Created.class);
    assertThat(create("/q/a/c", Acl.OPEN)).isEqualTo(exceeded(3, 4));
    WriteOp.SetData grow = new WriteOp.SetData("/q/a/b", new byte[7], -1);
    assertThat(subject.write(grow)).isEqualTo(exceeded(10, 11));
    assertThat(subject.write(new WriteOp.SetData("/q/a/b", new byte[6], -1)))
        .isInstanceOf(OpResult.Changed.class);
    assertThat(create("/qa", Acl.OPEN)).isInstanceOf(OpResult.Created.class);
    setLimit("/q", "byteHardLimit=1", OPERATOR);
    assertThat(subject.write(new WriteOp.SetData("/q/a/b", new byte[5], -1)))
        .as("shrinks, though it is over its limit")
        .isInstanceOf(OpResult.Changed.class);
    assertThat(create("/q/a/c", Acl.OPEN)).isEqualTo(exceeded(1, 12));
    unlimit("/q", OPERATOR);
    assertThat(create("/q/a/c", Acl.OPEN)).isInstanceOf(OpResult.Created.class);
  }

  @Test
  void allQuotasOnTheWay_hold_andQuotasCanAlwaysBeChanged() {
    limit("", "countHardLimit=9");
    subject.create("/a");
    subject.create("/a/b");
    limit("/a", "countHardLimit=3");
    limit("/a/b", "countHardLimit=1");
    assertThat(subject.create("/a/b/c")).isEqualTo(exceeded(9, 12));
    unlimit("", OPERATOR);
    assertThat(subject.create("/a/b/c")).isEqualTo(exceeded(1, 2));
    assertThat(subject.create("/a/c")).isInstanceOf(OpResult.Created.class);
    assertThat(subject.create("/a/d")).isEqualTo(exceeded(3, 4));
  }

  /** Otherwise one anonymous client could stop the writes of all others. */
  @Test
  void hardLimitOnWhatEverybodyShares_takesAnOperator() {
    OpResult refused = OpResult.Failure.of(ErrorCode.NO_AUTH);
    subject.create("/locks");
    subject.create("/locks/own");
    for (String shared : List.of("", "/locks", "/none", "/locks/none")) {
      assertThat(limit(shared, "countHardLimit=1", ANN)).as(shared).isEqualTo(refused);
      assertThat(limit(shared, "count=1", ANN)).isInstanceOf(OpResult.Created.class);
      assertThat(setLimit(shared, "byteHardLimit=1", ANN)).isEqualTo(refused);
      assertThat(setLimit(shared, "byteHardLimit=900", OPERATOR))
          .isInstanceOf(OpResult.Changed.class);
      assertThat(setLimit(shared, "count=1", ANN)).isEqualTo(refused);
    }
    for (String shared : List.of("", "/locks")) {
      assertThat(unlimit(shared, ANN)).isEqualTo(refused);
      String limits = "/zookeeper/quota" + shared + "/zookeeper_limits";
      assertThat(subject.write(new WriteOp.SetExpiry(limits, 1))).isEqualTo(refused);
    }
    assertThat(limit("/locks/own", "countHardLimit=1", ANN)).isInstanceOf(OpResult.Created.class);
  }

  @Test
  void ownerOfAnAncestor_cannotBindAProtectedZnode() {
    OpResult refused = OpResult.Failure.of(ErrorCode.NO_AUTH);
    List<String> ancestors = List.of("/a", "/a/b", "/a/b/c");
    ancestors.forEach(subject::create);
    create("/a/b/c/ann", ANN_ALL_WORLD_READ);
    List<Acl> ofBob = List.of(new Acl(Acl.ALL, BOB), new Acl(Acl.READ, Identity.ANYONE));
    subject.write(new WriteOp.SetAcl("/", ofBob, -1));
    assertThat(limit("", "countHardLimit=1", BOB)).isEqualTo(refused);
    assertThat(limit("/later", "countHardLimit=1", BOB)).isEqualTo(refused);

    for (String ancestor : ancestors) {
      assertThat(subject.write(new WriteOp.SetAcl(ancestor, ofBob, -1)))
          .isInstanceOf(OpResult.Changed.class);
      assertThat(limit(ancestor, "countHardLimit=1", BOB)).as(ancestor).isEqualTo(refused);
      assertThat(limit(ancestor, "count=1", BOB)).isInstanceOf(OpResult.Created.class);
      assertThat(setLimit(ancestor, "byteHardLimit=0", BOB)).isEqualTo(refused);
      assertThat(setPolicy(ancestor, BOB)).isEqualTo(refused);
    }
    assertThat(create("/a/b/c/ann/more", Acl.OPEN, ANN)).isInstanceOf(OpResult.Created.class);
    assertThat(limit("/a/b/c/ann", "countHardLimit=9", ANN)).isInstanceOf(OpResult.Created.class);
    assertThat(setPolicy("/a/b/c/ann", ANN)).isInstanceOf(OpResult.Created.class);
    assertThat(setPolicy("/a", OPERATOR)).isInstanceOf(OpResult.Created.class);
  }

  private OpResult setPolicy(String path, Identity who) {
    return subject.write(
        List.of(who),
        new WriteOp.Create(Protection.pathOf(path), new byte[1], CreateMode.PERSISTENT));
  }

  @Test
  void limits_takeAdminOnWhatTheyLimit() {
    create("/ann", ANN_ALL_WORLD_READ);
    assertThat(limit("/ann", "count=1", BOB)).isEqualTo(OpResult.Failure.of(ErrorCode.NO_AUTH));
    assertThat(limit("/ann", "countHardLimit=1", ANN)).isInstanceOf(OpResult.Created.class);
    assertThat(unlimit("/ann", BOB)).isEqualTo(OpResult.Failure.of(ErrorCode.NO_AUTH));
    assertThat(unlimit("/ann", ANN)).isInstanceOf(OpResult.Deleted.class);
  }

  @Test
  void limitsOfADeletedSubtree_canBeRemovedByItsFormerOwner() {
    subject.create("/jobs");
    subject.create("/jobs/own");
    subject.create("/zookeeper/quota/jobs");
    assertThat(limit("/jobs/own", "countHardLimit=5", ANN)).isInstanceOf(OpResult.Created.class);
    subject.write(new WriteOp.Delete("/jobs/own", -1));

    assertThat(setLimit("/jobs/own", "countHardLimit=1", ANN))
        .as("would bind the next owner")
        .isEqualTo(OpResult.Failure.of(ErrorCode.NO_AUTH));
    assertThat(unlimit("/jobs/own", ANN)).isInstanceOf(OpResult.Deleted.class);
  }

  /** As on a server of ZooKeeper without {@code enforceQuota}. */
  @Test
  void clientOfAServerThatEnforcesNoQuotas_isWarnedOnly() {
    subject.create("/q");
    subject.create("/zookeeper/quota/q");
    assertThat(createWithoutQuotas("/zookeeper/quota/q/zookeeper_limits", "countHardLimit=1"))
        .isInstanceOf(OpResult.Created.class);

    assertThat(createWithoutQuotas("/q/a", "")).isInstanceOf(OpResult.Created.class);

    assertThat(subject.machine.takeQuotaWarnings())
        .containsExactly("/q holds 2 znodes, its soft quota is 1");
    assertThat(create("/q/b", Acl.OPEN)).isEqualTo(exceeded(1, 3));
  }

  @Test
  void stats_areTheFiguresOfThisMoment() {
    subject.create("/q");
    limit("/q", "count=5,bytes=100");
    subject.create("/zookeeper/quota/q/zookeeper_stats");
    create("/q/a", Acl.OPEN);
    OpResult.Data stats =
        (OpResult.Data) read(new ReadOp.Get("/zookeeper/quota/q/zookeeper_stats"));
    assertThat(new String(stats.data(), US_ASCII)).isEqualTo("count=2,bytes=4");
    assertThat(stats.stat().dataLength()).isEqualTo(15);
    assertThat(read(new ReadOp.Exists("/zookeeper/quota/q/zookeeper_stats")))
        .isEqualTo(new OpResult.Existence(stats.stat()));
    assertThat(read(new ReadOp.Children("/zookeeper/quota/q/zookeeper_stats", "", 1)))
        .isEqualTo(new OpResult.ChildNames(List.of(), false, stats.stat()));
    assertThat(read(new ReadOp.GetAcl("/zookeeper/quota/q/zookeeper_stats")))
        .isEqualTo(new OpResult.AclRead(Acl.OPEN, stats.stat()));
  }

  @Test
  void stats_areShownOnlyToWhoMayReadTheSubtree() {
    create("/hidden", List.of(new Acl(Acl.ALL, new Identity("digest", "owner:x"))));
    subject.create("/zookeeper/quota/hidden");
    subject.create("/zookeeper/quota/hidden/zookeeper_stats");

    assertThat(read(new ReadOp.Get("/zookeeper/quota/hidden/zookeeper_stats")))
        .isEqualTo(OpResult.Failure.of(ErrorCode.NO_AUTH));
  }

  @Test
  void softLimits_warnWhenTheyAreCrossed_andRefuseNothing() {
    subject.create("/q");
    limit("/q", "count=2,bytes=5");
    create("/q/a", Acl.OPEN);
    assertThat(subject.machine.takeQuotaWarnings()).isEmpty();
    create("/q/b", Acl.OPEN);
    assertThat(subject.machine.takeQuotaWarnings())
        .containsExactly(
            "/q holds 3 znodes, its soft quota is 2", "/q holds 7 bytes, its soft quota is 5");
    create("/q/c", Acl.OPEN);
    assertThat(subject.machine.takeQuotaWarnings()).isEmpty();
  }
}
