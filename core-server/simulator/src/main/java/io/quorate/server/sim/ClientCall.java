package io.quorate.server.sim;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import org.jspecify.annotations.Nullable;

/** One call of a client and its outcome. */
final class ClientCall {
  /** How a call ended. */
  enum Outcome {
    /** The call has not ended yet. */
    PENDING,
    /** The call got a result or a definite refusal, with a zxid. */
    ANSWERED,
    /** Refused without a zxid: certainly not applied. */
    NOT_APPLIED,
    /** The session ended before the answer. The call was applied once or not at all. */
    UNKNOWN
  }

  final int client;
  final long number;
  final @Nullable WriteOp write;
  final @Nullable ReadOp read;
  final boolean linearizable;
  final boolean sync;
  final boolean close;
  final boolean watch;

  /** When the call was made, in true simulated time. */
  long calledAtNanos;

  /** The highest zxid that any client had seen when the call was made. */
  long acknowledgedBefore;

  long session;
  Outcome outcome = Outcome.PENDING;
  long zxid;
  @Nullable OpResult result;

  /** The client's continuation. It runs once when the call ends. */
  Runnable then = () -> {};

  private ClientCall(
      int client,
      long number,
      @Nullable WriteOp write,
      @Nullable ReadOp read,
      boolean linearizable,
      boolean sync,
      boolean close,
      boolean watch) {
    this.client = client;
    this.number = number;
    this.write = write;
    this.read = read;
    this.linearizable = linearizable;
    this.sync = sync;
    this.close = close;
    this.watch = watch;
  }

  static ClientCall write(int client, long number, WriteOp op) {
    return new ClientCall(client, number, op, null, false, false, false, false);
  }

  static ClientCall read(int client, long number, ReadOp op, boolean linearizable, boolean watch) {
    return new ClientCall(client, number, null, op, linearizable, false, false, watch);
  }

  static ClientCall sync(int client, long number) {
    return new ClientCall(client, number, null, null, true, true, false, false);
  }

  /** Adds a persistent watch. */
  static ClientCall addWatch(int client, long number) {
    return new ClientCall(client, number, null, null, false, false, false, true);
  }

  static ClientCall close(int client, long number) {
    return new ClientCall(client, number, null, null, false, false, true, false);
  }

  /** Whether this failure means that the server is short of memory. */
  static boolean isForMemory(OpResult.Failure failure) {
    return failure.code() == ErrorCode.OVERLOADED || failure.code() == ErrorCode.SHARE_EXCEEDED;
  }

  @Override
  public String toString() {
    return write != null
        ? write.toString()
        : read != null
            ? (linearizable ? "linearizable " : "") + (watch ? "watching " : "") + read
            : sync ? "Sync" : watch ? "AddWatch" : "CloseSession";
  }
}
