package io.quorate.server.request;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.DiskSpace;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.statemachine.WriteCost;
import io.quorate.server.status.Shortage;
import io.quorate.server.watch.WatchRegistry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of this server and the disk space of the ensemble that clients use. Every
 * method returns the reason why a client may not use more, or null if it may.
 *
 * <p>A client may use any memory until three quarters are used. From then on, each client may use
 * an equal share of an eighth, so that a single client cannot stop the others. The replicated state
 * does not grow into the last eighth, which is reserved for watches.
 */
public final class Resources {
  private static final int PARTS = 8;

  /** The possible work of all unanswered writes. A server does it in about 100 ms. */
  static final long WORK_IN_FLIGHT_MAX = 4L * WriteCost.WORK_MAX;

  /** The ceiling has few values, so that most writes of a client have equal identities. */
  private static final int CEILING_STEPS = 64;

  /** A view survives the largest write, even with a tiny budget. */
  private static final long VIEW_BYTES_MIN = 2 << 20;

  /** One commit can complete all waiting requests, so their answers must fit into one turn. */
  private static final long LARGE_ANSWER_BYTES_MAX = 8 << 20;

  private final ServerState server;
  private final AppliedState applied;
  private final Connections connections;
  private final WatchRegistry watches;
  private final long memoryBytesMax;
  private final long pendingBytesMax;
  private final long diskReserveBytes;

  Resources(
      ServerConfig config, ServerState server, Connections connections, WatchRegistry watches) {
    this.server = server;
    applied = server.applied();
    this.connections = connections;
    this.watches = watches;
    memoryBytesMax = config.memoryBudgetBytes();
    pendingBytesMax = config.client().pendingBytesMax();
    diskReserveBytes = config.storage().diskReserveBytes();
  }

  /** Returns why writes that need space are refused; null if they are accepted. */
  public @Nullable Shortage shortage() {
    return shortage(null);
  }

  /**
   * For writes that make the replicated state larger.
   *
   * @param connection null for a client that uses nothing yet
   */
  @Nullable Shortage shortage(@Nullable ClientState connection) {
    DiskSpace room = server.room();
    if (!room.isAmple()) {
      return new Shortage(
          ErrorCode.INSUFFICIENT_SPACE, diskReserveBytes, room.usableBytes(), server.logsNothing());
    }
    long own =
        connection == null
            ? 0
            : connection.traffic().pendingBytes()
                + connection.grownBytes()
                + watches.bytesOf(connection.connectionId());
    return shortage(memoryBytesMax, memoryBytesMax - memoryBytesMax / PARTS, usedBytes(), own);
  }

  /**
   * For an admin's changes of members, quotas and access. They are the way out of a full memory, so
   * they are accepted as long as sessions are.
   */
  @Nullable Shortage shortageForAdministration(ClientState connection) {
    if (!server.room().isAmple()) {
      return shortage(connection);
    }
    Shortage memory = shortageForWatches(connection);
    return memory != null && memory.isSevere() ? memory : null;
  }

  /** Whether one more request with a large answer may begin. */
  boolean takesLargeAnswers() {
    return connections.traffic().largeAnswerBytes() < LARGE_ANSWER_BYTES_MAX;
  }

  /** For watches. */
  @Nullable Shortage shortageForWatches(ClientState connection) {
    long own = watches.bytesOf(connection.connectionId());
    return shortage(memoryBytesMax, memoryBytesMax, usedBytes(), own);
  }

  /** For many watches at once. They exist twice while their missed events are searched. */
  @Nullable Shortage shortageForResumption(ClientState connection, long watchBytes) {
    long more = Math.max(0, 2 * watchBytes - memoryBytesMax / PARTS / PARTS);
    long own = watches.bytesOf(connection.connectionId());
    return shortage(memoryBytesMax, memoryBytesMax, usedBytes() + more, own + more);
  }

  /** For requests that wait for their answer. */
  @Nullable Shortage shortageForWaiting(ClientState connection) {
    long used = connections.traffic().pendingBytes();
    long own = connection.traffic().pendingBytes();
    boolean isWithinShare =
        own + connection.arrivedBytes()
            <= pendingBytesMax / PARTS / Math.max(1, connections.count());
    return isWithinShare ? null : shortage(pendingBytesMax, pendingBytesMax, used, own);
  }

  /** Whether there is no memory left even for a refused write that waits for its answer. */
  boolean isFlooded() {
    return connections.traffic().pendingBytes() > 2 * pendingBytesMax + CommandCodec.BYTES_MAX;
  }

  /**
   * Whether the requests of a client must wait for its earlier writes. The log is applied in order,
   * so a thousand expensive writes in flight would delay all other clients.
   */
  boolean isBusy(ClientConnection client) {
    ClientState connection = connections.withId(client.id());
    return connection != null && connection.traffic().hasShareOf(WORK_IN_FLIGHT_MAX);
  }

  /**
   * Returns the size up to which the state may grow by writes that need much more memory than their
   * size. It leaves half of the shares to the other writes.
   */
  long stateBytesCeiling() {
    long step = memoryBytesMax / CEILING_STEPS;
    long others = usedBytes() - applied.machine().stateBytes();
    return Math.max(0, memoryBytesMax - 3 * memoryBytesMax / (2 * PARTS) - others / step * step);
  }

  /**
   * Returns the memory for open views: the unused part of the budget and an eighth on top. Views
   * give way to clients, so that a slow reader of a view never causes a refused write.
   */
  public long viewBytesMax() {
    long unused = Math.max(0, memoryBytesMax - usedBytes());
    return Math.max(VIEW_BYTES_MIN, unused + memoryBytesMax / PARTS);
  }

  private long usedBytes() {
    return applied.machine().stateBytes() + connections.traffic().pendingBytes() + watches.bytes();
  }

  /**
   * @param bytesMax of which each client has a share
   * @param usedBytesMax for this purpose
   * @param ownBytes of the client
   */
  private @Nullable Shortage shortage(
      long bytesMax, long usedBytesMax, long usedBytes, long ownBytes) {
    if (usedBytes > usedBytesMax) {
      return new Shortage(ErrorCode.OVERLOADED, usedBytesMax, usedBytes, false);
    }
    long part = bytesMax / PARTS;
    long shareBytes = part / Math.max(1, connections.count());
    return usedBytes > bytesMax - 2 * part && ownBytes > shareBytes
        ? new Shortage(ErrorCode.SHARE_EXCEEDED, shareBytes, ownBytes, false)
        : null;
  }

  /**
   * Returns the index of the first operation that needs what is short; 0 for a single operation, -1
   * if there is none.
   */
  int firstThatGrows(WriteOp op, Shortage shortage) {
    List<WriteOp> ops = op.ops();
    boolean deletes =
        ops.stream()
            .anyMatch(one -> one.kind() == WriteOp.Kind.DELETE || one.kind() == WriteOp.Kind.MOVE);
    for (int i = 0; i < ops.size(); i++) {
      WriteOp one = ops.get(i);
      boolean grows =
          shortage.code() == ErrorCode.INSUFFICIENT_SPACE
              ? one.growth() != WriteOp.Growth.NOTHING
              : growsInMemory(one, deletes);
      if (grows) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Whether an operation may need memory. The result of a read is kept until the client confirms
   * it, so a read counts, unless its transaction also deletes or moves a znode.
   */
  private boolean growsInMemory(WriteOp op, boolean deletes) {
    if (op instanceof WriteOp.SetData set) {
      ZnodeStat present = applied.machine().read(new ReadOp.Exists(set.path())).stat();
      byte[] data = set.data();
      return (data == null ? 0 : data.length) > (present == null ? 0 : present.dataLength())
          || (present != null && applied.machine().keepsHistoryOf(set.path()));
    }
    return op.growth() == WriteOp.Growth.STATE || (op.kind() == WriteOp.Kind.READ && !deletes);
  }
}
