package io.quorate.client;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import java.time.Duration;
import java.util.List;

/**
 * The mode, the access control list and the lifetime of a new znode.
 *
 * <p>Start with {@link #of} and use the {@code with...} methods. Lifetimes are whole milliseconds.
 * The ensemble deletes a znode at the end of its lifetime, as soon as it has no children.
 *
 * @param mode for example persistent, ephemeral or sequential
 * @param acl the access control list; if it is empty, the znode inherits the list of its parent
 * @param ttl the time to live since the last change of the data. Modes with a time to live need
 *     one, the others must have zero
 * @param expireAfter the time until the znode expires, even if its data changes; zero for never
 * @param createsParents whether to create missing parents, see {@link #withParents}
 */
public record CreateOptions(
    CreateMode mode, List<Acl> acl, Duration ttl, Duration expireAfter, boolean createsParents) {

  /** A persistent znode without expiry that inherits the access control list of its parent. */
  public static final CreateOptions DEFAULT = of(CreateMode.PERSISTENT);

  /** The longest time to live or expiry. */
  static final Duration DURATION_MAX = Duration.ofMillis((1L << 40) - 1);

  /**
   * Checks the lifetimes and copies the list.
   *
   * @param mode for example persistent, ephemeral or sequential
   * @param acl the access control list; if it is empty, the znode inherits the list of its parent
   * @param ttl the time to live since the last change of the data. Modes with a time to live need
   *     one, the others must have zero
   * @param expireAfter the time until the znode expires, even if its data changes; zero for never
   * @param createsParents whether to create missing parents, see {@link #withParents}
   * @throws IllegalArgumentException if a lifetime is neither zero nor from 1 ms to 2^40 - 1 ms, or
   *     the mode allows no time to live
   */
  public CreateOptions {
    acl = List.copyOf(acl);
    if (!ttl.isZero()) {
      requireWithinLimits(ttl, "time to live");
      if (!mode.hasTtl()) {
        throw new IllegalArgumentException("a znode of mode " + mode + " has no time to live");
      }
    }
    if (!expireAfter.isZero()) {
      requireWithinLimits(expireAfter, "expiry");
    }
  }

  /**
   * {@return options for a mode} The znode has no expiry, and inherits the access control list of
   * its parent. Modes with a time to live also need {@link #withTtl}.
   *
   * @param mode the kind of the znode
   */
  public static CreateOptions of(CreateMode mode) {
    return new CreateOptions(mode, List.of(), Duration.ZERO, Duration.ZERO, false);
  }

  /**
   * {@return options for a persistent znode with a time to live}
   *
   * @param ttl the time to live, from 1 ms to 2^40 - 1 ms
   * @throws IllegalArgumentException if the time is neither zero nor in this range
   */
  public static CreateOptions timeToLive(Duration ttl) {
    return of(CreateMode.PERSISTENT_TTL).withTtl(ttl);
  }

  /**
   * {@return a copy with this access control list}
   *
   * @param entries the access control list
   * @throws IllegalArgumentException if the list is empty
   */
  public CreateOptions withAcl(List<Acl> entries) {
    if (entries.isEmpty()) {
      throw new IllegalArgumentException("an access control list needs at least one entry");
    }
    return new CreateOptions(mode, entries, ttl, expireAfter, createsParents);
  }

  /**
   * {@return a copy with this time to live}
   *
   * @param timeToLive from 1 ms to 2^40 - 1 ms; zero for none
   * @throws IllegalArgumentException if the time is outside this range, or the mode allows no time
   *     to live
   */
  public CreateOptions withTtl(Duration timeToLive) {
    return new CreateOptions(mode, acl, timeToLive, expireAfter, createsParents);
  }

  /**
   * {@return a copy with this expiry}
   *
   * @param after from 1 ms to 2^40 - 1 ms; zero for never
   * @throws IllegalArgumentException if the time is outside this range
   */
  public CreateOptions withExpiry(Duration after) {
    return new CreateOptions(mode, acl, ttl, after, createsParents);
  }

  /**
   * {@return a copy that creates missing parents in the same transaction} They are containers
   * without data, and each inherits the access control list of its own parent. If the client may
   * not create a parent, the message of the {@link NoAuthException} names that parent.
   *
   * <p>The create still fails with {@link NoNodeException} if more than 16 parents or the namespace
   * are missing, or if the path has more than 2,048 characters.
   */
  public CreateOptions withParents() {
    return new CreateOptions(mode, acl, ttl, expireAfter, true);
  }

  /** Checks what the constructor cannot check, because {@link #withTtl} comes after {@link #of}. */
  void requireComplete() {
    if (mode.hasTtl() && ttl.isZero()) {
      throw new IllegalArgumentException("mode " + mode + " needs a time to live");
    }
  }

  static Duration requireWithinLimits(Duration duration, String what) {
    if (duration.compareTo(Duration.ofMillis(1)) < 0 || duration.compareTo(DURATION_MAX) > 0) {
      throw new IllegalArgumentException(
          what + " must be in [1 ms, 2^40 - 1 ms], found " + duration);
    }
    return duration;
  }
}
