package io.quorate.recipes.config;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.cache.LiveCopy;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Waits;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Settings below one path that every process keeps in memory, and that can change together.
 *
 * <p>The key of a text is the path of its znode below the path of the tree, such as {@code db/url}.
 * A znode that exists only as a parent is a folder and not a key, even while it has no children.
 * Names that begin with a dot are left out.
 *
 * <p>Data that is not UTF-8 is a {@link #problem}. Its key keeps the last valid text.
 *
 * <p>It decrypts {@link Secrets}. If that fails, all keys keep their texts. An update of a
 * decrypted key throws {@link IllegalStateException} unless the new text is one encrypted value.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class ConfigTree implements LiveCopy, Supplier<ConfigSnapshot> {
  private final QuorateClient client;
  private final Setup setup = new Setup();
  private final ConfigTexts texts;
  private final FollowedConfig<ConfigSnapshot> followed;

  /**
   * Only for {@code Quorate.configTree}.
   *
   * @param client the client that sends the requests
   * @param path the znode above the texts
   * @hidden
   */
  public ConfigTree(QuorateClient client, String path) {
    this.client = client;
    this.texts = new ConfigTexts(client, path);
    this.followed = texts.followed;
  }

  /**
   * Checks the texts that are read, or proposed by a {@link Rollout}. If stored texts fail the
   * check, all keys keep their old texts.
   *
   * @param checking throws an exception if the texts are wrong. The writer of a rollout sees only
   *     its class, unless it is a {@link ConfigBindException}. The check must have no side effects,
   *     and can run on several threads at once
   * @return this
   */
  public ConfigTree validate(Consumer<? super ConfigSnapshot> checking) {
    setup.allow(this, "validate");
    texts.validate(checking);
    return this;
  }

  /**
   * As {@link #validate(Consumer)}, with the check that {@link #bind} succeeds. A rollout also
   * refuses a new key that no such record has. It takes the records for all keys in use, so read
   * any other key with {@link #get(String)}.
   *
   * @param type the class of the record, whose constructor can check further rules
   * @return this
   */
  public ConfigTree validate(Class<? extends Record> type) {
    setup.allow(this, "validate");
    texts.validate(type);
    return this;
  }

  /**
   * Follows only stored values, for a program that shows or edits them. It does not appear among
   * the {@link Releases#readers}, and no rollout asks or chooses it.
   *
   * @return this
   */
  public ConfigTree passive() {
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
  public ConfigTree withoutDecryption() {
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
  public ConfigTree health(Callable<Boolean> added) {
    setup.allow(this, "health");
    followed.addHealthCheck(added);
    return this;
  }

  /**
   * Begins to load the texts in the background.
   *
   * @return this
   */
  public ConfigTree start() {
    setup.start(this);
    texts.start();
    return this;
  }

  /**
   * {@return a consistent snapshot of all keys} Does not wait.
   *
   * @throws UnavailableException if nothing is loaded yet
   */
  @Override
  public ConfigSnapshot get() {
    return texts.read("");
  }

  /**
   * {@return the text of a key; empty if there is none}
   *
   * @param key for example {@code db/url}
   * @throws UnavailableException if nothing is loaded yet
   */
  public Optional<String> get(String key) {
    return texts.read(key).get(key);
  }

  /**
   * {@return a record with the texts, see {@link ConfigSnapshot#bind}}
   *
   * @param <R> the type of the record
   * @param type the class of the record
   * @throws ConfigBindException if a key is missing, or its text does not fit the type
   * @throws UnavailableException if nothing is loaded yet
   */
  public <R extends Record> R bind(Class<R> type) {
    return get().bind(type);
  }

  /**
   * Adds a listener for changes.
   *
   * @param listener gets all texts when they are loaded, and after each change
   * @return this
   */
  public ConfigTree onChange(Consumer<? super ConfigSnapshot> listener) {
    followed.onChange(listener);
    return this;
  }

  /**
   * Stores texts as one release. Texts that are stored already stay as they are.
   *
   * @param values the texts by key; together at most 1 MiB
   * @throws IllegalArgumentException if the map is empty, or a key or a text is invalid
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void update(Map<String, String> values) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> updateAsync(values));
  }

  /**
   * {@return a future that completes when {@link #update} would return}
   *
   * @param values the texts by key; together at most 1 MiB
   */
  public CompletableFuture<Void> updateAsync(Map<String, String> values) {
    return texts.updateAsync(values);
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
  public ConfigTree onProblem(Consumer<? super QuorateException> listener) {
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
