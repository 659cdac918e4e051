package io.quorate.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.UsualWrite;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The state machine and the model agree on attachments and protections, while permissions change.
 */
@Tag("slow")
class AttachmentModelTest {
  private final Random random = new Random(1);

  @Test
  void randomWrites_haveTheAnswersAndEventsOfTheModel() {
    Set<ErrorCode> refusals = EnumSet.noneOf(ErrorCode.class);
    for (int round = 0; round < 40; round++) {
      HistoryModel model = new HistoryModel();
      for (int zxid = 1; zxid <= 202; zxid++) {
        int session = 2 - zxid % 2;
        long number = (zxid - 1L) / 2;
        List<Identity> user = List.of(Workload.IDENTITIES.get(session));
        WriteOp op = random.nextInt(4) == 0 ? new WriteOp.Multi(List.of(op(), op())) : op();
        Command command =
            number == 0
                ? new Command.OpenSession(1, zxid, new byte[32], 5_000, "")
                : number == 100
                    ? new Command.ExpireSession(session, session)
                    : UsualWrite.of(session, session, number, number - 1, user, op);
        assertThat(model.apply(new HistoryModel.Step(zxid, zxid, command))).isNull();
        if (model.answer() instanceof OpResult.Failure failure) {
          refusals.add(failure.code());
        }
      }
    }
    assertThat(refusals).contains(ErrorCode.NO_AUTH, ErrorCode.PROTECTED);
  }

  private WriteOp op() {
    String subject = pick(List.of("/a", "/a/b", "/a/b/c"));
    Attachments.Permission needed = pick(List.of(Attachments.Permission.values()));
    String entry =
        pick(
            List.of(
                new Attachments(needed, "notes").entry(subject, "n"), Protection.pathOf(subject)));
    String path = random.nextInt(3) == 0 ? subject : entry;
    boolean lasts =
        path.equals(subject)
            || (Attachments.Permission.of(path) != Attachments.Permission.READ
                && random.nextBoolean());
    List<Acl> acl =
        Workload.IDENTITIES.stream().skip(1).map(it -> new Acl(random.nextInt(32), it)).toList();
    return pick(
        List.of(
            new WriteOp.Create(
                path, new byte[1], lasts ? CreateMode.PERSISTENT : CreateMode.EPHEMERAL),
            new WriteOp.SetData(path, new byte[2], -1),
            new WriteOp.Delete(path, -1),
            new WriteOp.CheckVersion(path, -1),
            new WriteOp.StartHistory(subject),
            new WriteOp.SetAcl(subject, acl, -1)));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
