package io.quorate.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.node.IsolatedObservers;
import io.quorate.server.node.RealClock;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.UsualWrite;
import io.quorate.server.status.Observers;
import io.quorate.server.tree.AppliedChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: if an exception loses an audit line, the audit log marks the gap and continues. */
class AuditGapTest {
  @TempDir private Path directory;

  @Test
  void writeThatCannotBeRecorded_leavesAGap() throws IOException {
    Path file = directory.resolve("audit.log");
    WriteOp op = new WriteOp.Delete("/a", -1);
    Command write = UsualWrite.of(7, 7, 1, 0, List.of(), op);
    List<Acl> damaged = Collections.singletonList(null); // makes the recorder throw
    AppliedChange change =
        new AppliedChange(WatchEvent.Type.NODE_DELETED, "/a", 8, damaged, op, null);
    ApplyResult broken = new ApplyResult(new OpResult.Deleted(), 8, List.of(change));
    ApplyResult closed = new ApplyResult(new OpResult.Done(), 9, List.of());
    try (JournalRecorder recorder =
        new JournalRecorder(ServerConfig.of("audit.file", file), new RealClock())) {
      Observers observers = new IsolatedObservers(1, List.of(recorder));

      observers.forEach(each -> each.commandApplied(8, 1, write, broken));
      observers.forEach(each -> each.commandApplied(9, 1, new Command.CloseSession(7, 7), closed));

      assertThat(recorder.lostLines()).isEqualTo(1);
    }
    assertThat(Files.readAllLines(file))
        .satisfiesExactly(
            gap -> assertThat(gap).contains("\"zxid\":\"0x8\"", "\"operation\":\"gap\""),
            next -> assertThat(next).contains("\"operation\":\"closeSession\""));
  }
}
