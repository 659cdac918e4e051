package io.quorate.recipes.group;

import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.WaitTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Keeps an ephemeral znode from {@link #start} to {@link #close}. After a lost session or a
 * deletion it creates the znode again with the newest value.
 *
 * <p>It never gives up; {@link #problem} says why it fails. If another client owns the path, it
 * waits until that znode is gone.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <T> the type of the values
 */
public interface PersistentNode<T> extends AutoCloseable {
  /**
   * Begins to keep the znode. Does not wait.
   *
   * @return this
   */
  PersistentNode<T> start();

  /** {@return the path of the znode} */
  String path();

  /** {@return the newest value, also if it is not stored yet} */
  T get();

  /**
   * {@return whether the znode exists, by the clock of this process: false as soon as the ensemble
   * may have deleted it with its session}
   */
  boolean isPresent();

  /**
   * Adds a listener for the presence of the znode. After a lost session the znode does not exist
   * until the next session has created it again.
   *
   * @param listener gets whether the znode exists: now, and after each change
   * @return this
   */
  PersistentNode<T> onPresenceChange(Consumer<Boolean> listener);

  /**
   * {@return why the znode can't be written now, for example a {@link ZnodeTakenException}} Empty
   * while all is well or no server answers.
   */
  Optional<QuorateException> problem();

  /**
   * Adds a listener for problems.
   *
   * @param listener gets the present {@link #problem} and each new one
   * @return this
   */
  PersistentNode<T> onProblem(Consumer<? super QuorateException> listener);

  /**
   * Waits until the znode exists with the newest value.
   *
   * @param timeout the longest time to wait
   * @throws WaitTimeoutException if a {@link #problem} prevented it
   * @throws UnavailableException if no server answered in time
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  void await(Duration timeout) throws InterruptedException;

  /** {@return a future that completes when the znode exists with the newest value} */
  CompletableFuture<Void> awaitAsync();

  /**
   * Replaces the value. Waits and fails like {@link #update}.
   *
   * @param value the new value
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  void set(T value) throws InterruptedException;

  /**
   * Replaces the value without waiting.
   *
   * @param value the new value
   * @return a future that completes when this value or a newer one is written
   */
  CompletableFuture<Void> setAsync(T value);

  /**
   * Changes the value in place, so that the znode never goes missing. Waits until it is written, at
   * most the client's request timeout. After a timeout it is written as soon as possible.
   *
   * @param change gets the newest value; may be called several times, and must not wait
   * @throws IllegalArgumentException if the encoded value exceeds 1 MiB
   * @throws WaitTimeoutException if a {@link #problem} prevented the write
   * @throws UnavailableException if no server answered in time
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  void update(UnaryOperator<T> change) throws InterruptedException;

  /**
   * Changes the value without waiting.
   *
   * @param change see {@link #update}
   * @return a future that completes when this value or a newer one is written
   */
  CompletableFuture<Void> updateAsync(UnaryOperator<T> change);

  /**
   * Deletes the znode. The client retries while no server answers.
   *
   * @return a future that completes when the znode is gone or its session is over. It never fails
   */
  CompletableFuture<Void> closeAsync();

  /**
   * Deletes the znode, and waits for that at most the request timeout. If no server answers, the
   * rest happens in the background. Never throws.
   */
  @Override
  void close();
}
