package io.quorate.client;

import io.quorate.client.dispatch.SerialExecutor;
import io.quorate.client.session.SessionOutput;
import io.quorate.data.internal.OpResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A request of a caller with its future. The session machine sees it as an opaque handle. */
final class ClientCall<T> {
  /** Converts a successful result of the server to the result for the caller. */
  interface Converter<T> {
    T convert(OpResult result, long zxid);
  }

  final CompletableFuture<T> future = new CompletableFuture<>();

  /** Completes the future. */
  final SerialExecutor executor;

  /** Whether a thread waits for the future, and nothing of the application depends on it. */
  final boolean awaited;

  /** The name of the operation in messages and meters. */
  final String operation;

  /** The start of the call, in nanoseconds of the client's clock. */
  final long begunNanos;

  private final Duration requestTimeout;

  private final List<Op> ops;

  private final String path;

  private final Converter<T> converter;

  /**
   * @param path the path that the caller gave; empty if there is none
   * @param ops the operations of a write; empty for other requests
   */
  ClientCall(
      SerialExecutor executor,
      boolean awaited,
      String operation,
      String path,
      List<Op> ops,
      long begunNanos,
      Duration requestTimeout,
      Converter<T> converter) {
    this.executor = executor;
    this.awaited = awaited;
    this.operation = operation;
    this.path = path;
    this.ops = ops;
    this.begunNanos = begunNanos;
    this.requestTimeout = requestTimeout;
    this.converter = converter;
  }

  /** Returns the outcome for meters: OK, the error code, or why there was no response. */
  String outcomeName(SessionOutput.Outcome outcome) {
    if (outcome instanceof SessionOutput.Unanswered unanswered) {
      return unanswered.reason().name();
    }
    return ((SessionOutput.Answered) outcome).result() instanceof OpResult.Failure failure
        ? failure.code().name()
        : "OK";
  }

  /** Completes the future. Runs on the executor, or on the I/O thread if it is awaited. */
  void complete(SessionOutput.Outcome outcome) {
    QuorateException failure = failureOf(outcome);
    if (failure != null) {
      future.completeExceptionally(failure);
      return;
    }
    SessionOutput.Answered answered = (SessionOutput.Answered) outcome;
    T result;
    try {
      result = converter.convert(answered.result(), answered.zxid());
    } catch (QuorateException refusal) {
      future.completeExceptionally(refusal);
      return;
    } catch (ClassCastException | IllegalStateException e) {
      ServerRefusedException fault =
          new ServerRefusedException(what() + ": unexpected result " + answered.result());
      fault.initCause(e);
      future.completeExceptionally(fault);
      return;
    }
    future.complete(result);
  }

  private @Nullable QuorateException failureOf(SessionOutput.Outcome outcome) {
    if (outcome instanceof SessionOutput.Unanswered unanswered) {
      return Failures.of(what(), unanswered, requestTimeout);
    }
    if (((SessionOutput.Answered) outcome).result() instanceof OpResult.Failure failure) {
      return ops.isEmpty() ? Failures.of(what(), path, failure) : Failures.of(what(), ops, failure);
    }
    return null;
  }

  private String what() {
    return path.isEmpty() ? operation : operation + " " + path;
  }

  @Override
  public String toString() {
    return "a callback of the future of " + what();
  }
}
