package io.quorate.recipes.config;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.cache.LiveCopy;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A value in one znode that every process keeps in memory and follows.
 *
 * <p>If the stored value is corrupt or fails the check, {@link #get} does not change, and {@link
 * #onProblem} reports an {@link InvalidValueException}.
 *
 * <p>Each write is a release, which {@link Releases} can list and roll back. A write fails with
 * {@link OutcomeUnknownException} if its session ended before the answer.
 *
 * <p>It decrypts {@link Secrets}. After that, a write fails with {@link IllegalStateException}
 * unless the new value is one encrypted string. See {@link #withoutDecryption}.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <T> the type of the values
 */
public final class Config<T> implements LiveCopy, Supplier<T> {
  private final QuorateClient client;
  private final Setup setup = new Setup();
  private final ConfigValue<T> value;
  private final FollowedConfig<T> followed;

  /**
   * Only for {@code Quorate.config}.
   *
   * @param client the client that sends the requests
   * @param path the znode that stores the value
   * @param codec converts the values
   * @hidden
   */
  public Config(QuorateClient client, String path, Codec<T> codec) {
    this.client = client;
    this.value = new ConfigValue<>(client, path, codec);
    this.followed = value.followed;
  }

  /**
   * Sets a value to use until the stored one is loaded, and while no value is stored.
   *
   * @param initialValue the value, which is not written
   * @return this
   */
  public Config<T> initially(T initialValue) {
    setup.allow(this, "initially");
    value.initially(initialValue);
    return this;
  }

  /**
   * Checks the initial value, and each value that is read, to be written, or proposed by a {@link
   * Rollout}.
   *
   * @param checking throws an exception if the value is wrong. The writer of a rollout sees only
   *     its class, unless it is a {@link ConfigBindException}. The check must have no side effects,
   *     and can run on several threads at once
   * @return this
   */
  public Config<T> validate(Consumer<? super T> checking) {
    setup.allow(this, "validate");
    value.validate(checking);
    return this;
  }

  /**
   * Follows only stored values, for a program that shows or edits them. It does not appear among
   * the {@link Releases#readers}, and no rollout asks or chooses it.
   *
   * @return this
   */
  public Config<T> passive() {
    setup.allow(this, "passive");
    followed.reader.passive();
    return this;
  }

  /**
   * Leaves encrypted values as they are, for a program that shows, copies or edits them. This
   * implies {@link #passive}.
   *
   * @return this
   */
  public Config<T> withoutDecryption() {
    setup.allow(this, "withoutDecryption");
    followed.decrypts = false;
    return passive();
  }

  /**
   * Lets the stages of a {@link Rollout} watch the health of this process.
   *
   * @param added returns false or throws if the process is unhealthy. It runs about once a second
   *     during a stage, on a thread of the client
   * @return this
   */
  public Config<T> health(Callable<Boolean> added) {
    setup.allow(this, "health");
    followed.addHealthCheck(added);
    return this;
  }

  /**
   * Begins to load the value in the background.
   *
   * @return this
   * @throws IllegalArgumentException if the initial value fails the check of {@link #validate}
   */
  public Config<T> start() {
    setup.start(this);
    value.start();
    return this;
  }

  /**
   * {@return the newest valid value, or the initial one} Does not wait.
   *
   * @throws QuorateException if there is neither. The message says why
   */
  @Override
  public T get() {
    return value.get();
  }

  /**
   * Adds a listener for changes.
   *
   * @param listener gets the loaded value, if any, and then each new valid value. After a deletion,
   *     it gets the initial value, if any
   * @return this
   */
  public Config<T> onChange(Consumer<? super T> listener) {
    followed.onChange(listener);
    return this;
  }

  /**
   * Stores a value.
   *
   * @param newValue must pass the check of {@link #validate}, whose exception the caller gets
   * @return the new version
   * @throws io.quorate.recipes.CodecException if the value cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public long set(T newValue) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> setAsync(newValue));
  }

  /**
   * {@return the result of {@link #set} as a future}
   *
   * @param newValue must pass the check of {@link #validate}, whose exception the caller gets
   */
  public CompletableFuture<Long> setAsync(T newValue) {
    return value.setAsync(newValue);
  }

  /**
   * Computes a new value from the present one and stores it. If another client was faster, this
   * starts again with the newer value.
   *
   * @param change runs on a thread of the client, possibly several times
   * @return the new value
   * @throws InvalidValueException if there is neither a stored nor an initial value
   * @throws io.quorate.recipes.CodecException if the present data is not a value, or the new value
   *     cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public T update(UnaryOperator<T> change) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> updateAsync(change));
  }

  /**
   * {@return the result of {@link #update} as a future}
   *
   * @param change runs on a thread of the client, possibly several times
   */
  public CompletableFuture<T> updateAsync(UnaryOperator<T> change) {
    return value.updateAsync(change);
  }

  @Override
  public String path() {
    return followed.tree.path();
  }

  @Override
  public Duration age() {
    return followed.tree.age();
  }

  @Override
  public Optional<QuorateException> problem() {
    return followed.tree.problem();
  }

  @Override
  public Config<T> onProblem(Consumer<? super QuorateException> listener) {
    followed.tree.onProblem(listener);
    return this;
  }

  @Override
  public void await(Duration timeout) throws InterruptedException {
    followed.tree.await(timeout);
  }

  @Override
  public CompletableFuture<Void> awaitAsync() {
    return followed.tree.awaitAsync();
  }

  @Override
  public void close() {
    followed.tree.close();
  }

  @Override
  public String toString() {
    return followed.tree.toString();
  }
}
