package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.recipes.internal.RecipePaths;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Spring Integration's locks, one znode below a path for each key. Everybody who locks the same
 * path by {@code Quorate.lock} competes for the same lock.
 *
 * <p>The locks are fair and owned by the thread that locked, which may lock again. {@code unlock}
 * by another thread throws {@link IllegalMonitorStateException}; after a loss it throws {@link
 * GrantLostException}, because somebody else may have held the lock meanwhile. {@code tryLock}
 * without a time asks the ensemble, so it takes a round trip, and the client's request timeout
 * while no server answers.
 *
 * <p>The registry needs no cleanup, because the client remembers only locks that are held.
 * Thread-safe.
 */
public final class QuorateLockRegistry implements LockRegistry {
  private final Quorate quorate;
  private final String directory;

  /**
   * Creates a registry.
   *
   * @param quorate provides the locks
   * @param path the znode above the locks
   */
  public QuorateLockRegistry(Quorate quorate, String path) {
    this.quorate = quorate;
    this.directory = RecipePaths.validOrRoot(path, "the locks");
  }

  /**
   * {@return the lock of a key}
   *
   * @param key see {@link Quorate#lock(String, Object)}
   * @throws IllegalArgumentException if the key is invalid
   */
  @Override
  public Lock obtain(Object key) {
    return quorate.lock(directory, key).asLock();
  }
}
