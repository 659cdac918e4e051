package io.quorate.server.benchmark;

import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.audit.JournalRecorder;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.codec.PeerMessageCodec;
import io.quorate.server.codec.SnapshotCodec;
import io.quorate.server.codec.SnapshotLoader;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.node.RealClock;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Message;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ReplyCodec;
import io.quorate.server.zookeeper.protocol.RequestCodec;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The steps on the path of a request, with 100 bytes of data. {@code samples/bin/dev hot-paths}
 * runs them.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
public class HotPaths {
  private static final int ZNODES = 10_000;
  private static final String PATH = "/app/config/limit";
  private static final byte[] DATA = new byte[100];

  private final StateMachine state = new StateMachine();
  private final JournalRecorder recorder =
      new JournalRecorder(
          ServerConfig.of(
              "server.id", 1, "data.dir", "unused", "ensemble.servers", "1@127.0.0.1:2888"),
          new RealClock());
  private long zxid;
  private long number;

  private final WriteOp largestMulti =
      new WriteOp.Multi(
          IntStream.range(0, DataLimits.MULTI_OPS_MAX)
              .<WriteOp>mapToObj(n -> new WriteOp.SetData("/app/config/znode-" + n, DATA, -1))
              .toList());
  private final Command command;
  private final byte[] encodedCommand;
  private final LogEntry entry;
  private final Message message;
  private final byte[] encodedMessage;
  private final ByteBuffer request;
  private final ZooKeeperReply reply;
  private final List<ByteBuffer> snapshot = new ArrayList<>();

  /** Creates a tree with some thousand znodes, and the inputs of all steps. */
  public HotPaths() {
    apply(new Command.OpenSession(1, 1, new byte[32], 10_000, "benchmark"));
    for (String path : List.of("/app", "/app/config", PATH)) {
      create(path);
    }
    for (int n = 0; n < ZNODES; n++) {
      create("/app/config/znode-" + n);
    }
    try (StateView view = state.view()) {
      SnapshotCodec.blocks(view).forEachRemaining(snapshot::add);
    }
    command = write(new WriteOp.SetData(PATH, DATA, -1));
    number--;
    encodedCommand = CommandCodec.encode(command);
    entry = LogEntry.following(1, 2, 3, EntryKind.COMMANDS, encodedCommand);
    message = new Message.Append(1, 1, 1, 1, 1, List.of(entry));
    encodedMessage = PeerMessageCodec.encode(message);
    byte[] path = PATH.getBytes(StandardCharsets.UTF_8);
    request = ByteBuffer.allocate(12 + path.length + DATA.length);
    request.putInt(path.length).put(path).putInt(DATA.length).put(DATA).putInt(-1).flip();
    ZnodeStat stat = ((OpResult.Data) state.read(new ReadOp.Get(PATH))).stat();
    reply = new ZooKeeperReply.StatOnly(stat);
  }

  private ApplyResult apply(Command next) {
    zxid++;
    return state.apply(zxid, zxid, next);
  }

  private ApplyResult create(String path) {
    return apply(write(new WriteOp.Create(path, DATA, CreateMode.PERSISTENT)));
  }

  private Command write(WriteOp op) {
    number++;
    return new Command.Write(
        1, 1, number, number - 1, List.of(), op, true, true, Command.Write.NO_CEILING);
  }

  @Benchmark
  public ApplyResult applySet() {
    return apply(write(new WriteOp.SetData(PATH, DATA, -1)));
  }

  /** Applies a set and also records it in the journal. */
  @Benchmark
  public void applyAndRecordSet() {
    Command set = write(new WriteOp.SetData(PATH, DATA, -1));
    recorder.commandApplying(set, state);
    ApplyResult result = apply(set);
    recorder.commandApplied(zxid, zxid, set, result);
  }

  @Benchmark
  public ApplyResult applyCreateAndDelete() {
    create("/app/config/new");
    return apply(write(new WriteOp.Delete("/app/config/new", -1)));
  }

  @Benchmark
  public ApplyResult applyMultiOfTwoSets() {
    WriteOp set = new WriteOp.SetData(PATH, DATA, -1);
    return apply(write(new WriteOp.Multi(List.of(set, set))));
  }

  /** A server applies a multi in one step, so the largest one delays all its clients this long. */
  @Benchmark
  @OutputTimeUnit(TimeUnit.MILLISECONDS)
  public ApplyResult applyLargestMulti() {
    ApplyResult result = apply(write(largestMulti));
    if (result.answer() instanceof OpResult.Failure failure) {
      throw new IllegalStateException("The multi was refused: " + failure);
    }
    return result;
  }

  @Benchmark
  public OpResult readThousandChildren() {
    return state.read(new ReadOp.Children("/app/config", "znode-5", 1_000));
  }

  @Benchmark
  public OpResult readZnode() {
    return state.read(new ReadOp.Get(PATH));
  }

  @Benchmark
  public byte[] encodeCommand() {
    return CommandCodec.encode(command);
  }

  @Benchmark
  public List<Command> decodeCommand() {
    return CommandCodec.decode(encodedCommand);
  }

  @Benchmark
  public LogEntry createLogEntry() {
    return LogEntry.following(1, 2, 3, EntryKind.COMMANDS, encodedCommand);
  }

  @Benchmark
  public byte[] encodePeerMessage() {
    return PeerMessageCodec.encode(message);
  }

  @Benchmark
  public Message decodePeerMessage() {
    return PeerMessageCodec.decode(encodedMessage);
  }

  @Benchmark
  public ZooKeeperRequest decodeZooKeeperRequest() {
    return RequestCodec.decode(OpCode.SET_DATA, request.duplicate());
  }

  @Benchmark
  public byte[] encodeZooKeeperReply() {
    return ReplyCodec.encode(new ReplyCodec.Header(1, 2, 0), reply);
  }

  /** Loads a snapshot. The time is reported per znode. */
  @Benchmark
  @OperationsPerInvocation(ZNODES)
  public StateMachine loadSnapshot() {
    SnapshotLoader loader = new SnapshotLoader();
    snapshot.forEach(block -> loader.accept(block.duplicate()));
    return loader.finish();
  }

  /** Writes a snapshot. The time is reported per znode. */
  @Benchmark
  @OperationsPerInvocation(ZNODES)
  public long writeSnapshot() {
    long bytes = 0;
    try (StateView view = state.view()) {
      for (var blocks = SnapshotCodec.blocks(view); blocks.hasNext(); ) {
        bytes += blocks.next().remaining();
      }
    }
    return bytes;
  }
}
