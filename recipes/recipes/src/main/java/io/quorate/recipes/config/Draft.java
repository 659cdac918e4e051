package io.quorate.recipes.config;

import io.quorate.client.NoAuthException;
import io.quorate.client.Op;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.config.internal.writer.PendingRelease;
import io.quorate.recipes.config.internal.writer.PendingRelease.Outcome;
import io.quorate.recipes.internal.async.Waits;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of one release. Nothing is stored before {@link #publish}.
 *
 * <p>Not thread-safe. Do not change a draft or its arrays while one of its requests runs.
 */
public final class Draft {
  private final QuorateClient client;
  private final PendingRelease release;

  Draft(QuorateClient client, PendingRelease release) {
    this.client = client;
    this.release = release;
  }

  /**
   * Sets the reason for the release. All readers of its values can see it.
   *
   * @param text together with the commit at most 1 KiB
   * @return this
   */
  public Draft message(String text) {
    release.setMessage(Objects.requireNonNull(text, "text"));
    return this;
  }

  /**
   * Names the commit from which the values come.
   *
   * @param id for example a Git hash
   * @return this
   */
  public Draft commit(String id) {
    release.setCommit(Objects.requireNonNull(id, "id"));
    return this;
  }

  /**
   * Creates or replaces a value.
   *
   * @param key the path of the value below the root
   * @param data the new value
   * @return this
   * @throws IllegalStateException if this draft is a rollback
   */
  public Draft put(String key, byte[] data) {
    release.edit(key, Optional.of(data));
    return this;
  }

  /**
   * Deletes a value if it exists. The values below it stay.
   *
   * @param key the path of the value below the root
   * @return this
   * @throws IllegalStateException if this draft is a rollback
   */
  public Draft delete(String key) {
    release.edit(key, Optional.empty());
    return this;
  }

  /**
   * Requires that a value has not changed since it was read.
   *
   * @param key the path of the value below the root
   * @param stat its stat; null if the value must not exist. Unless the draft creates the value,
   *     this needs the permission to read the root
   * @return this
   */
  public Draft expect(String key, @Nullable ZnodeStat stat) {
    release.expect(key, stat);
    return this;
  }

  /**
   * Requires that no value below the root has changed since a release. To give a folder an exact
   * content, read {@link Releases#newest} first and then the values.
   *
   * @param number the newest change that the caller knows; 0 for none
   * @return this
   */
  public Draft after(long number) {
    if (number < 0) {
      throw new IllegalArgumentException("Expected a release of 0 or more, found " + number);
    }
    release.setAfter(number);
    return this;
  }

  /**
   * Adds an operation to the transaction, for example the guard of a lock. It is not sent if no
   * value differs.
   *
   * @param op if it fails, nothing is stored
   * @return this
   */
  public Draft with(Op op) {
    release.add(op);
    return this;
  }

  /**
   * {@return the values that would change, in the order of their keys} Stores nothing.
   *
   * @throws ReleaseConflictException if a condition does not hold
   * @throws DocumentSyntaxException if a new value is broken JSON, YAML or properties
   * @throws IllegalArgumentException if the release does not fit into one request
   * @throws ReleaseNotFoundException if the history does not have the data
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<ValueChange> changes() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::changesAsync);
  }

  /** {@return the result of {@link #changes} as a future} */
  public CompletableFuture<List<ValueChange>> changesAsync() {
    return release.changes();
  }

  /**
   * Stores all changes in one transaction, without asking any process. See also {@link #rollout}.
   *
   * @return the release; empty if no value differs
   * @throws ReleaseConflictException if a condition does not hold
   * @throws DocumentSyntaxException if a new value is broken JSON, YAML or properties
   * @throws IllegalArgumentException if the release does not fit into one request
   * @throws ReleaseNotFoundException if the history does not have the data
   * @throws NoAuthException if a permission is missing, or if a rollback would show the data of a
   *     deleted znode to more readers
   * @throws io.quorate.client.ProtectedException if a policy covers a value
   * @throws OutcomeUnknownException if the session ended before the answer
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Optional<Release> publish() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::publishAsync);
  }

  /** {@return the result of {@link #publish} as a future} */
  public CompletableFuture<Optional<Release>> publishAsync() {
    return store().thenApply(Outcome::release);
  }

  CompletableFuture<Outcome> store() {
    return release.store();
  }

  /** {@return a rollout, which asks the running processes before it stores the changes} */
  public Rollout rollout() {
    return new Rollout(client, release.copy(false));
  }

  @Override
  public String toString() {
    return release.toString();
  }
}
