package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.seeds.SeededTest;
import io.quorate.server.tree.AppliedChange;
import io.quorate.server.tree.FoundZnode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Goal: no name, mode or operation escapes a protection or a history.
 *
 * <p>Method: random writes. The test compares all lasting data of the subtree before and after
 * each.
 */
class NoEscapeTest {
  private static final String ROOT = "/p";
  private static final List<String> NAMES =
      List.of(
          "a",
          "b",
          "config",
          ".x",
          "limit-1234567890",
          "0000000001",
          "lock-",
          ".quorate-x",
          HistoryStore.VERSIONS,
          ZnodePath.MISSING,
          "n".repeat(1_100),
          "d/".repeat(15) + "d");

  private final Subject subject = new Subject();
  private final List<String> known = new ArrayList<>(List.of(ROOT));
  private Random random;

  @SeededTest(30)
  void protection_acceptsOnlyItsKind(long seed) {
    start(seed);
    Protection rule = new Protection(seed % 2 == 0, List.of("good"), "");
    subject.write(
        new WriteOp.Create(Protection.pathOf(ROOT), rule.encode(), CreateMode.PERSISTENT));
    int changes = 0;

    for (int step = 0; step < 400; step++) {
      String kind = pick(List.of("", "", "other", "good"));
      Map<String, String> before = contents(true);
      WriteOp sent = send(kind);

      if (!contents(true).equals(before)) {
        assertThat(kind).as("the kind of %s", sent).isEqualTo("good");
        changes++;
      }
      if (step % 20 == 0) {
        Map<String, String> values = contents(false);
        sweep();
        assertThat(contents(false)).as("the values after a sweep").isEqualTo(values);
      }
    }
    assertThat(changes).isPositive();
  }

  @SeededTest(30)
  void history_hasEachChangeWithItsOldData(long seed) {
    start(seed);
    int changes = 0;

    for (int step = 0; step < 400; step++) {
      Map<String, String> before = contents(false);
      long number =
          ((OpResult.HistoryPage) subject.machine.read(new ReadOp.History(ROOT, "", 0))).newest();
      WriteOp sent = send(pick(List.of("", "good")));

      Map<String, String> after = contents(false);
      for (String path : known) {
        if (!Objects.equals(before.get(path), after.get(path))) {
          OpResult old = subject.machine.read(new ReadOp.ValueAt(path, number));
          assertThat(old).as("%s after %s", path, sent).isInstanceOf(OpResult.Data.class);
          byte[] data = ((OpResult.Data) old).data();
          assertThat(data == null ? null : new String(data, UTF_8))
              .as("%s after %s", path, sent)
              .isEqualTo(before.get(path));
          changes++;
        }
      }
    }
    assertThat(changes).isPositive();
  }

  @Test
  void ephemeralZnode_getsNoDataUnderTheNameOfAValue() {
    subject.write(new WriteOp.Create(ROOT, null, CreateMode.PERSISTENT));
    subject.write(new WriteOp.Create(Protection.pathOf(ROOT), null, CreateMode.PERSISTENT));
    subject.write(new WriteOp.Create(ROOT + "/a", null, CreateMode.EPHEMERAL));

    assertThat(
            List.of(
                new WriteOp.Create(ROOT + "/b", new byte[1], CreateMode.EPHEMERAL),
                new WriteOp.SetData(ROOT + "/a", new byte[1], -1)))
        .map(op -> Subject.code(subject.write(op)))
        .containsOnly(ErrorCode.PROTECTED);
  }

  @Test
  void protectedValue_losesItsLifetime_inPlaceOfItsData() {
    subject.write(new WriteOp.Create(ROOT, new byte[1], CreateMode.CONTAINER));
    subject.write(new WriteOp.Create(ROOT + "/kept", null, CreateMode.PERSISTENT));
    subject.write(new WriteOp.Create(Protection.pathOf(ROOT), null, CreateMode.PERSISTENT));
    subject.write(new WriteOp.SetExpiry(ROOT + "/kept", 1));

    sweep();
    sweep();

    assertThat(subject.machine.tree.at(ROOT + "/kept")).isNull();
    assertThat(contents(false)).containsKey(ROOT);
    assertThat(subject.machine.tree.at(ROOT).hasLifetime()).isFalse();
  }

  @Test
  void protectedFolder_keepsItsHistory_evenIfItIsEmpty() {
    start(0);
    Protection rule = new Protection(false, List.of("good"), "");
    subject.write(
        new WriteOp.Create(Protection.pathOf(ROOT), rule.encode(), CreateMode.PERSISTENT));

    assertThat(Subject.code(subject.write(new WriteOp.Delete(ROOT, -1))))
        .isEqualTo(ErrorCode.PROTECTED);
    subject.write(new WriteOp.SetExpiry(ROOT, 1));
    sweep();

    assertThat(subject.machine.tree.at(ROOT)).isNotNull();
  }

  @Test
  void missingZnode_staysEphemeral_andNoClientCanForgeOne() {
    start(0);
    Protection rule = new Protection(true, List.of("good"), "");
    subject.write(
        new WriteOp.Create(Protection.pathOf(ROOT), rule.encode(), CreateMode.PERSISTENT));
    long session = subject.open();
    String folder = ROOT + "/" + ZnodePath.MISSING;
    WriteOp.Label label = new WriteOp.Label(ROOT, "good", "");

    subject.writeAs(
        session,
        1,
        new WriteOp.Multi(List.of(label, withTtl(ROOT + "/a", CreateMode.EPHEMERAL_TTL))));
    subject.entry(new Command.ExpireSession(session, session));
    assertThat(subject.children(folder)).containsExactly("a");

    assertThat(
            Subject.code(subject.multi(label, withTtl(folder + "/b", CreateMode.PERSISTENT_TTL))))
        .isEqualTo(ErrorCode.BAD_ARGUMENTS);
    assertThat(Subject.code(subject.write(withTtl("/", CreateMode.PERSISTENT_TTL))))
        .isEqualTo(ErrorCode.NODE_EXISTS);
    sweep();
    assertThat(subject.stat(folder + "/a")).isNull();
  }

  private static WriteOp withTtl(String path, CreateMode mode) {
    return new WriteOp.Create(path, new byte[1], mode, Acl.OPEN, 9_000, 0);
  }

  /** A writer learns from the version 0 that it has to save the znode from a sweep. */
  @Test
  void emptyContainer_keepsItsVersion() {
    subject.write(new WriteOp.Create(ROOT, null, CreateMode.CONTAINER));
    subject.write(new WriteOp.Create(Protection.pathOf(ROOT), null, CreateMode.PERSISTENT));

    assertThat(Subject.code(subject.write(new WriteOp.SetData(ROOT, null, -1))))
        .isEqualTo(ErrorCode.PROTECTED);
  }

  private void start(long seed) {
    random = new Random(seed);
    subject.write(new WriteOp.Create(ROOT, null, CreateMode.PERSISTENT));
    subject.write(new WriteOp.StartHistory(ROOT));
  }

  /** Lets all lifetimes end, and offers each znode to a sweep. */
  private void sweep() {
    subject.laterMillis += 10_000;
    List<Command.Sweep.Target> targets =
        new ArrayList<>(subject.machine.dueAt(Long.MAX_VALUE, 100));
    targets.addAll(subject.machine.emptyContainers("", 100, Long.MAX_VALUE).targets());
    subject.entry(new Command.Sweep(targets));
  }

  private WriteOp send(String kind) {
    List<WriteOp> ops =
        new ArrayList<>(kind.isEmpty() ? List.of() : List.of(new WriteOp.Label(ROOT, kind, "")));
    do {
      ops.add(op());
    } while (random.nextInt(4) == 0);
    WriteOp sent = ops.size() == 1 ? ops.get(0) : new WriteOp.Multi(ops);
    subject.write(sent);
    subject.events().stream()
        .map(AppliedChange::path)
        .filter(it -> !known.contains(it) && it.startsWith(ROOT))
        .forEach(known::add);
    return sent;
  }

  private WriteOp op() {
    String path = pick(known);
    byte[] data = pick(Arrays.asList(null, new byte[0], ("v" + random.nextInt()).getBytes(UTF_8)));
    CreateMode mode = pick(List.of(CreateMode.values()));
    return switch (random.nextInt(8)) {
      case 0, 1, 2 ->
          new WriteOp.Create(
              path + "/" + pick(NAMES),
              data,
              mode,
              Acl.OPEN,
              mode.hasTtl() ? 9_000 : 0,
              random.nextInt(8) == 0 ? 9_000 : 0,
              false,
              16);
      case 3, 4 -> new WriteOp.SetData(path, data, -1);
      case 5 -> new WriteOp.SetExpiry(path, 1 + random.nextInt(9_000));
      default -> new WriteOp.Delete(path.equals(ROOT) ? ROOT + "/a" : path, -1);
    };
  }

  /**
   * Returns the data that outlasts its session, by path.
   *
   * @param withEnd whether an expiry counts as a change
   */
  private Map<String, String> contents(boolean withEnd) {
    Map<String, String> all = new TreeMap<>();
    for (String path : known) {
      FoundZnode found = subject.machine.tree.at(path);
      if (found != null && found.owner() == 0 && found.hasData()) {
        all.put(
            path,
            new String(found.data().data(), UTF_8)
                + (withEnd ? " " + (found.terms().expiresAtMillis() != 0) : ""));
      }
    }
    return all;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
