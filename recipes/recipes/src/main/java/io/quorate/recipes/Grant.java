package io.quorate.recipes;

import io.quorate.client.Deadline;
import io.quorate.client.Op;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lock, leadership, permit or partitioner item that this client holds until it is released or
 * lost. A grant does not belong to a thread, so any thread can use and close it.
 *
 * <p>{@link #safeUntil()} tells how long no other client can get it. But a process can be paused
 * right after any check, and lose the grant without knowing it. To protect a write in Quorate, add
 * {@link #guard()} to it. For any other store, use {@link #fencingToken()}.
 */
public interface Grant extends AutoCloseable {

  /** {@return the path of what is held, for example of the lock} */
  String path();

  /** {@return the namespace of the client, to which {@link #path()} is relative} */
  default String namespace() {
    return "/";
  }

  /**
   * {@return a number greater than the token of every earlier grant of the same lock, leadership,
   * permit or item} A store that refuses lower tokens is safe.
   */
  long fencingToken();

  /**
   * {@return the time until which no other client can have the grant} It moves on while the session
   * is alive, and has passed once the grant is over. It is measured by the monotonic clock.
   *
   * <p>Another client can get the grant earlier if somebody deletes its znode or runs {@code
   * quorate break --unsafe}. A server that starts with a clock that is ahead can also shorten
   * {@code maxHold} and the pause after a break.
   */
  Deadline safeUntil();

  /**
   * {@return whether the grant is neither released nor known to be lost, and {@link #safeUntil()}
   * has not passed}
   */
  boolean isHeld();

  /**
   * Asks the servers whether the grant is still held. Unlike {@link #isHeld()}, the answer relies
   * on no clock. The call waits at most the client's request timeout, and ignores interrupts.
   *
   * @return true if no later grant had begun when this call began; false if the grant is over, or
   *     no server answers
   * @throws IllegalStateException on a callback thread of the client
   */
  default boolean confirmHeld() {
    return false;
  }

  /**
   * Adds a listener for the loss of this grant. A release is not a loss. After a lost session, the
   * call comes before another client can get the grant. If another client deletes the grant's
   * znode, the call comes as soon as the ensemble reports it.
   *
   * @param listener called once on the client's callback executor; at once if the grant is already
   *     lost
   * @return this
   */
  Grant onLost(Consumer<GrantLoss> listener);

  /**
   * Adds a listener for another client's request to release this grant. The holder decides whether
   * and when it releases. Only locks, read-write locks and permits can be recalled.
   *
   * @param listener called once on the client's callback executor; at once if a client has already
   *     asked
   * @return this
   */
  default Grant onRecall(Runnable listener) {
    return this;
  }

  /**
   * {@return an operation for your multi} The multi fails with {@code GrantLostException} if the
   * servers have ended the grant, or if you have released it.
   *
   * <p>After this call, the release of a lock always goes to the servers. The client neither caches
   * the lock nor passes it directly to its next thread.
   */
  Op guard();

  /**
   * Releases the grant. The client retries while no server answers. Idempotent.
   *
   * @return a future that completes when the ensemble has confirmed the release or the session is
   *     over, or at once if the client caches the lock or passes it to its next thread. It never
   *     fails
   */
  CompletableFuture<Void> releaseAsync();

  /**
   * Releases the grant, and waits at most the client's request timeout; then the release continues
   * in the background. Does not wait on a callback thread. Never throws; an interrupt ends the wait
   * and stays set.
   */
  @Override
  void close();
}
