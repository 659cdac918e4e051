package io.quorate.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.UsualWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The state machine and the model agree on missing znodes, also if clients write among them. */
@Tag("slow")
class MissingZnodesModelTest {
  private final Random random = new Random(1);

  @Test
  void randomWrites_haveTheAnswersAndEventsOfTheModel() {
    for (int round = 0; round < 40; round++) {
      HistoryModel model = new HistoryModel();
      long zxid = 1;
      while (zxid < 200) {
        for (Command command : session(zxid)) {
          assertThat(model.apply(new HistoryModel.Step(zxid, zxid, command))).isNull();
          zxid++;
        }
      }
    }
  }

  /** Returns the commands of a session, from its start to its end. */
  private List<Command> session(long id) {
    List<Command> commands = new ArrayList<>();
    commands.add(new Command.OpenSession(1, id, new byte[32], 5_000, ""));
    for (int number = 1; number <= 6; number++) {
      WriteOp op = number == 1 ? new WriteOp.Create("/s", null, CreateMode.PERSISTENT) : op();
      commands.add(UsualWrite.of(id, id, number, number - 1, op));
    }
    boolean expires = random.nextInt(4) != 0;
    commands.add(expires ? new Command.ExpireSession(id, id) : new Command.CloseSession(id, id));
    return commands;
  }

  private WriteOp op() {
    String name = "i" + random.nextInt(4);
    String hidden = "/s/.quorate-missing/" + name + (random.nextBoolean() ? "/child" : "");
    return switch (random.nextInt(6)) {
      case 0 -> new WriteOp.Create(hidden, null, CreateMode.PERSISTENT);
      case 1 -> new WriteOp.Delete(hidden, -1);
      case 2 -> new WriteOp.Delete("/s/" + name, -1);
      default -> new WriteOp.Create("/s/" + name, null, CreateMode.EPHEMERAL_TTL, Acl.OPEN, 600, 0);
    };
  }
}
