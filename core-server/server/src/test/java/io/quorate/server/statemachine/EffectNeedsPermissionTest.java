package io.quorate.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An operation that changes a znode or makes it disappear, at once or later, needs the permission
 * of that effect. The test judges the effects, and does not know what each operation checks.
 */
class EffectNeedsPermissionTest {
  private static final String PARENT = "/p";
  private static final String ZNODE = "/p/z";
  private static final long SOON = 1_000;
  private static final long LATER = 1_000_000;
  private static final Identity ANN = new Identity(Identity.USER, "ann");

  /** A new kind of operation does not compile without examples. */
  private static Stream<WriteOp> examples(WriteOp.Kind kind) {
    return switch (kind) {
      case CREATE ->
          Stream.of(
              new WriteOp.Create("/p/new", null, CreateMode.PERSISTENT),
              new WriteOp.Create("/p/z/new/a", null, CreateMode.PERSISTENT).withParents(1),
              new WriteOp.Create("/p/z/new", null, CreateMode.EPHEMERAL_SEQUENTIAL),
              new WriteOp.Create(ZNODE, new byte[3], CreateMode.PERSISTENT, Acl.OPEN, 0, SOON));
      case DELETE -> Stream.of(new WriteOp.Delete(ZNODE, -1));
      case SET_DATA -> Stream.of(new WriteOp.SetData(ZNODE, new byte[3], -1));
      case CHECK_VERSION -> Stream.of(new WriteOp.CheckVersion(ZNODE, 1));
      case CHECK_CZXID -> Stream.of(new WriteOp.CheckCzxid(ZNODE, 3));
      case CREATE_STAMPED -> Stream.of(new WriteOp.CreateStamped("/p/new", new byte[3], 0, 0));
      case CHECK_SIZE -> Stream.of(new WriteOp.CheckSize(ZNODE, 9, 9));
      case MOVE -> Stream.of(TestMove.of(PARENT, "/").build());
      case SET_ACL -> Stream.of(new WriteOp.SetAcl(ZNODE, Acl.OPEN, -1));
      case SET_EXPIRY ->
          Stream.of(0L, SOON, 2 * LATER).map(after -> new WriteOp.SetExpiry(ZNODE, after));
      case LABEL ->
          Stream.of(
              new WriteOp.Multi(
                  List.of(new WriteOp.Label(ZNODE, "a", ""), new WriteOp.Delete(ZNODE, -1))));
      case START_HISTORY ->
          Stream.of(new WriteOp.StartHistory(ZNODE), new WriteOp.StartHistory(PARENT));
      case KEEP_HISTORY ->
          Stream.of(
              release(new WriteOp.SetData(ZNODE, new byte[3], -1)),
              release(new WriteOp.Delete(ZNODE, -1)));
      case PURGE_HISTORY -> Stream.of(new WriteOp.PurgeHistory(ZNODE));
      case READ -> Stream.of(new WriteOp.Multi(List.of(new WriteOp.Read(new ReadOp.Get(ZNODE)))));
      case MULTI ->
          Stream.of(WriteOp.Kind.values())
              .filter(other -> other != WriteOp.Kind.MULTI)
              .flatMap(EffectNeedsPermissionTest::examples)
              .map(op -> new WriteOp.Multi(op.ops()));
    };
  }

  @ParameterizedTest
  @EnumSource(WriteOp.Kind.class)
  void everyEffect_needsItsPermission(WriteOp.Kind kind) {
    boolean succeeded = false;
    for (WriteOp op : examples(kind).toList()) {
      // A bit is either missing or the only one, on the parent and on the znode.
      for (int onParent : List.of(0, 1, 2, 4, 8, 16, 30, 29, 27, 23, 15, 31)) {
        for (int onZnode : List.of(0, 1, 2, 4, 8, 16, 30, 29, 27, 23, 15, 31)) {
          succeeded |= judge(op, onParent, onZnode, 0);
          succeeded |= judge(op, onParent, onZnode, LATER);
        }
      }
    }
    assertThat(succeeded).as("an example succeeds with enough permissions").isTrue();
  }

  private static boolean judge(WriteOp op, int onParent, int onZnode, long expiry) {
    Subject subject = new Subject();
    subject.write(Requester.ENSEMBLE.identities(), create(PARENT, onParent, 0));
    subject.write(Requester.ENSEMBLE.identities(), create(ZNODE, onZnode, expiry));
    subject.write(
        Requester.ENSEMBLE.identities(), release(new WriteOp.SetData(ZNODE, new byte[1], -1)));
    ZnodeStat before = subject.stat(ZNODE);

    OpResult result = subject.write(List.of(ANN), op);

    ZnodeStat after = subject.stat(ZNODE);
    int neededOnParent = subject.stat(PARENT).numChildren() > 1 ? Acl.CREATE : 0;
    int neededOnZnode = 0;
    if (after == null || after.czxid() != before.czxid() || end(after) < end(before)) {
      neededOnParent |= Acl.DELETE;
    }
    neededOnZnode |=
        subject.machine.read(new ReadOp.History(ZNODE, "", 1)) instanceof OpResult.HistoryPage page
                && page.entries().get(0).purgedBy().isEmpty()
                && page.isOn()
            ? 0
            : Acl.ADMIN;
    if (subject.machine.keepsHistoryOf(ZNODE + "/other")) {
      neededOnZnode |= (onZnode & Acl.ADMIN) == 0 ? Acl.WRITE : 0;
    }
    if (after != null) {
      neededOnZnode |= after.mzxid() != before.mzxid() || end(after) != end(before) ? Acl.WRITE : 0;
      neededOnZnode |= after.aversion() != before.aversion() ? Acl.ADMIN : 0;
      neededOnZnode |= after.numChildren() > 0 ? Acl.CREATE : 0;
    }
    assertThat(List.of(neededOnParent & ~onParent, neededOnZnode & ~onZnode))
        .as("permissions that %s has bypassed on the parent and on the znode", op)
        .containsOnly(0);
    return !(result instanceof OpResult.Failure);
  }

  private static long end(ZnodeStat stat) {
    return stat.expiresAtMillis() == 0 ? Long.MAX_VALUE : stat.expiresAtMillis();
  }

  private static WriteOp create(String path, int permissions, long expiry) {
    List<Acl> acl = List.of(new Acl(permissions, ANN));
    return new WriteOp.Create(path, null, CreateMode.PERSISTENT, acl, 0, expiry);
  }

  private static WriteOp release(WriteOp op) {
    return new WriteOp.Multi(List.of(new WriteOp.KeepHistory(PARENT, 0, -1, -1), op));
  }
}
