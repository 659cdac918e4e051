package io.quorate.server.sim;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * M2, S1, S3: every acknowledged create happened exactly once, at the acknowledged zxid. Every
 * other create happened at most once, and never if it was definitely refused. The version of each
 * counter lies between the numbers of acknowledged and sent sets.
 */
final class ExactlyOnce extends Checker {
  private final Oracle oracle;
  private final TreeMap<String, List<Long>> created = new TreeMap<>();
  private final List<ClientCall> creates = new ArrayList<>();
  private final TreeMap<String, long[]> sets = new TreeMap<>();

  ExactlyOnce(Oracle oracle) {
    super("M2");
    this.oracle = oracle;
  }

  @Override
  void committed(int leader, long zxid, Command command, ApplyResult result) {
    if (result.answer() instanceof OpResult.Created
        && result.answerZxid() == zxid
        && command instanceof Command.Write write
        && write.op() instanceof WriteOp.Create create
        && create.data() != null
        && !Attachments.subjectOf(create.path()).startsWith(SimEnvironment.ROOT)) {
      String tag = new String(create.data(), StandardCharsets.UTF_8);
      created.computeIfAbsent(tag, key -> new ArrayList<>()).add(zxid);
      require(
          created.get(tag).size() == 1,
          leader,
          "the create of " + tag + " happened at " + created.get(tag));
    }
  }

  @Override
  void called(SimClient client, ClientCall call) {
    if (call.write instanceof WriteOp.Create) {
      creates.add(call);
    }
    count(call, 0);
  }

  @Override
  void answered(SimClient client, ClientCall call) {
    if (call.outcome == ClientCall.Outcome.ANSWERED
        && (call.result instanceof OpResult.Changed || call.result instanceof OpResult.MultiDone)) {
      count(call, 1);
    }
  }

  private void count(ClientCall call, int which) {
    for (WriteOp op : call.write == null ? List.<WriteOp>of() : call.write.ops()) {
      if (op instanceof WriteOp.SetData set
          && set.path().startsWith(Workload.COUNTERS + "/")
          && set.expectedVersion() == WriteOp.ANY_VERSION) {
        sets.computeIfAbsent(set.path(), key -> new long[2])[which]++;
      }
    }
  }

  @Override
  void ended(Simulation simulation) {
    for (ClientCall call : creates) {
      WriteOp.Create create = (WriteOp.Create) call.write;
      String tag = new String(create.data(), StandardCharsets.UTF_8);
      List<Long> at = created.getOrDefault(tag, List.of());
      boolean acknowledged =
          call.outcome == ClientCall.Outcome.ANSWERED && call.result instanceof OpResult.Created;
      boolean refused =
          call.outcome == ClientCall.Outcome.NOT_APPLIED
              || (call.outcome == ClientCall.Outcome.ANSWERED && !acknowledged);
      require(
          !acknowledged || at.equals(List.of(call.zxid)),
          0,
          "%s was acknowledged at 0x%x, happened at %s",
          tag,
          call.zxid,
          at);
      require(!refused || at.isEmpty(), 0, tag + " was refused, happened at " + at);
    }
    for (Map.Entry<String, long[]> entry : sets.entrySet()) {
      ReferenceModel.Znode znode = oracle.model().znodeAt(entry.getKey(), oracle.lastZxid());
      long version = znode == null ? 0 : znode.version();
      long acknowledged = entry.getValue()[1];
      long sent = entry.getValue()[0];
      require(
          version >= acknowledged && version <= sent,
          0,
          "%s has version %d, with %d acknowledged sets of %d sent",
          entry.getKey(),
          version,
          acknowledged,
          sent);
    }
  }
}
