package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.data.ZnodePath;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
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
    this.directory = path.equals(ZnodePath.ROOT) ? "" : path;
  }

  /**
   * {@return the lock of a key}
   *
   * @param key text, a number, a UUID or an enum constant: what reads the same in every process. It
   *     names the znode, URL-encoded
   * @throws IllegalArgumentException if the key is empty or has another type
   */
  @Override
  public Lock obtain(Object key) {
    return quorate.lock(directory + "/" + nameOf(key)).asLock();
  }

  private static String nameOf(Object key) {
    boolean sameEverywhere =
        key instanceof CharSequence
            || key instanceof Number
            || key instanceof UUID
            || key instanceof Enum<?>;
    if (!sameEverywhere || key.toString().isEmpty()) {
      throw new IllegalArgumentException(
          "the key of a lock must be text that is not empty, a number, a UUID or an enum constant,"
              + " which read the same in every process; found "
              + key.getClass().getName()
              + " '"
              + key
              + "'");
    }
    String name = URLEncoder.encode(key.toString(), StandardCharsets.UTF_8);
    // The two names that no znode may have.
    return name.equals(".") || name.equals("..") ? name.replace(".", "%2E") : name;
  }
}
