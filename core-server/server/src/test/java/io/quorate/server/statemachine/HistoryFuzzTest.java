package io.quorate.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.codec.SnapshotCodec;
import io.quorate.server.codec.SnapshotLoader;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.ZnodeCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: no request breaks the history. Method: random requests, also at a copy from a snapshot. */
@Tag("slow")
class HistoryFuzzTest {
  private static final List<String> ODD_PATHS =
      List.of("", "/", "c", "/c/", "/c/..", "/zookeeper/config", "/c" + "/a".repeat(33));
  private static final List<String> ODD_NAMES =
      List.of(HistoryStore.VERSIONS, "0000000000000001", "config", ".x", "é".repeat(400));

  private final Random random = new Random(1);

  @Test
  void randomRequests_neverThrow_andACopyStaysEqual() {
    for (int round = 0; round < 6; round++) {
      Subject subject = new Subject();
      StateMachine twin = copy(subject.machine);
      for (int step = 1; step <= 3_000; step++) {
        Command.Write command =
            UsualWrite.of(subject.session, subject.session, step, step - 1L, request());
        WriteCost.workExpected(twin, command.op(), List.of());
        subject.entry(command);
        twin.apply(subject.zxid(), Subject.time(subject.zxid()), command);
        twin.read(new ReadOp.History(path(), pick(List.of("", "a/b", path())), step % 4 - 1));
        twin.read(new ReadOp.ValueAt(path(), random.nextLong(-3, 99)));
        if (step % 1_000 == 0) {
          twin = copy(twin);
          assertThat(twin.digestAnew())
              .as("round %d, step %d", round, step)
              .isEqualTo(subject.machine.digest());
        }
      }
      assertThat(twin.history.bytes()).isPositive();
    }
  }

  /** The damage is part of the digest, as if another build had written it. */
  @Test
  void historyOfAnotherLayout_isRefusedAtTheLoad_orAnswersEveryRead() {
    Subject subject = new Subject();
    for (int step = 0; step < 600; step++) {
      subject.write(request());
    }
    List<String> parts = new ArrayList<>();
    for (ZnodeCursor cursor = subject.machine.history.tree.cursor(); cursor.next(); ) {
      if (HistoryStore.isSummary(cursor.path()) || HistoryStore.isVersion(cursor.path())) {
        parts.add(cursor.path());
      }
    }
    int refused = 0;
    for (int round = 0; round < 200; round++) {
      StateMachine altered = copy(subject.machine);
      FoundZnode part = altered.history.tree.at(pick(parts));
      byte[] data = part.data().data();
      if (random.nextBoolean()) {
        data = Arrays.copyOf(data, random.nextInt(data.length + 3));
      } else {
        data[random.nextInt(data.length)] ^= (byte) (1 << random.nextInt(8));
      }
      altered.history.tree.setData(part, data, 0, 1, 0);
      StateMachine loaded;
      try {
        loaded = copy(altered);
      } catch (IllegalArgumentException e) {
        refused++;
        continue;
      }
      for (String summary : parts) {
        String path = summary.substring(HistoryStore.TOP.length());
        loaded.read(new ReadOp.History(path, "", 100));
        loaded.read(new ReadOp.ValueAt(path, 1));
      }
    }
    assertThat(refused).isBetween(50, 190);
  }

  static StateMachine copy(StateMachine machine) {
    SnapshotLoader loader = new SnapshotLoader();
    try (StateView view = machine.view()) {
      SnapshotCodec.blocks(view).forEachRemaining(loader::accept);
    }
    return loader.finish();
  }

  private WriteOp request() {
    WriteOp first = op();
    List<WriteOp> ops =
        new ArrayList<>(List.of(release(pick(List.of(first.path(), path()))), first));
    while (random.nextInt(3) == 0) {
      ops.add(op());
    }
    return random.nextBoolean() ? first : new WriteOp.Multi(ops);
  }

  private WriteOp op() {
    String path = random.nextInt(4) == 0 ? attached(path()) : path();
    byte[] data = random.nextInt(6) == 0 ? null : new byte[random.nextInt(4)];
    CreateMode mode = pick(List.of(CreateMode.values()));
    return switch (random.nextInt(14)) {
      case 0 -> new WriteOp.Create(path, data, mode, Acl.OPEN, mode.hasTtl() ? 20 : 0, 0, false, 0);
      case 1 ->
          new WriteOp.Create(path, data, Attachments.contains(path) ? mode : CreateMode.PERSISTENT);
      case 2, 3 -> new WriteOp.Create(path, data, CreateMode.PERSISTENT).withParents(9);
      case 4, 5, 6, 7 -> new WriteOp.SetData(path, data, -1);
      case 8, 9 -> new WriteOp.Delete(path, -1);
      case 10 -> new WriteOp.PurgeHistory(path);
      case 11 -> new WriteOp.StartHistory(path);
      case 12 -> new WriteOp.Label(path, "a", "why");
      default -> release(path);
    };
  }

  private WriteOp release(String path) {
    List<Long> numbers = List.of(-1L, -1L, -1L, 0L, Long.MIN_VALUE, Long.MAX_VALUE);
    return new WriteOp.KeepHistory(path, random.nextInt(-1, 5), pick(numbers), pick(numbers));
  }

  private String attached(String path) {
    return Attachments.AREA
        + pick(List.of("", "/read", "/read/a", "/write/a", "/admin/protections"))
        + path
        + pick(List.of("", "/.quorate-protection"));
  }

  private String path() {
    StringBuilder path = new StringBuilder(pick(List.of("/c", "/config", HistoryStore.TOP)));
    for (int i = random.nextInt(4); i > 0; i--) {
      path.append('/').append(pick(random.nextInt(4) == 0 ? ODD_NAMES : List.of("a", "b", "data")));
    }
    return random.nextInt(40) == 0 ? pick(ODD_PATHS) : path.toString();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
