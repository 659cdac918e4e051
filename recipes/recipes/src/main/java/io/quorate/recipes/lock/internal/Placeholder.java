package io.quorate.recipes.lock.internal;

import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A persistent znode that keeps the place of a former holder until it expires. It has the number of
 * that holder, so all later requests wait for it.
 *
 * <p>Its name sorts after those of all requests. A client that reads the queue in pages therefore
 * sees the holder, the placeholder, or both.
 */
public enum Placeholder {
  /**
   * Stays behind if a holder with a lock delay does not release the lock. It expires only after a
   * waiter has called {@link #startDelay}. Other libraries never do that, so it has none of their
   * markers: {@code ~delay.5000_0000000042} is a delay of 5,000 ms.
   */
  DELAY("~delay.", "the lock delay of a lost holder"),

  /** Keeps a lock taken for a minimum time, as in {@code ~hold.lock-0000000042}. */
  HOLD("~hold.", "the minimum hold of the last holder"),

  /** Replaces the holder of a broken lock, as in {@code ~broken.lock-0000000042}. */
  BROKEN(RequestNames.BROKEN_PREFIX, "the safe time of a holder whose lock was broken");

  private static final Pattern DELAY_LABEL = Pattern.compile("[1-9][0-9]{0,14}_");

  private final String prefix;
  private final String description;

  Placeholder(String prefix, String description) {
    this.prefix = prefix;
    this.description = description;
  }

  /** Returns the kind whose prefix a name has, or null. */
  static @Nullable Placeholder of(String name) {
    if (name.startsWith("~")) {
      for (Placeholder kind : values()) {
        if (name.startsWith(kind.prefix)) {
          return kind;
        }
      }
    }
    return null;
  }

  /** Returns a name without the prefix of a placeholder. */
  static String strip(String name) {
    Placeholder kind = of(name);
    return kind == null ? name : name.substring(kind.prefix.length());
  }

  boolean accepts(String label) {
    return this != DELAY || DELAY_LABEL.matcher(label).matches();
  }

  String nameFor(String name) {
    return prefix + name;
  }

  /** Returns a phrase for messages that can follow "waits for". */
  public String description() {
    return description;
  }

  /** Returns the paths of the placeholders for a request and for each of its aliases. */
  List<String> pathsFor(Ephemeral request) {
    String directory = ZnodePath.parent(request.path());
    return Stream.concat(Stream.of(request), request.aliases().stream())
        .map(znode -> ZnodePath.child(directory, nameFor(znode.name())))
        .toList();
  }

  /** Returns the operations that create the znodes at {@link #pathsFor}. */
  List<Op> create(Ephemeral request, byte @Nullable [] data, Duration lifetime) {
    CreateOptions options = CreateOptions.DEFAULT.withExpiry(lifetime);
    return pathsFor(request).stream().map(path -> Op.create(path, data, options)).toList();
  }

  static String delayName(QueueEntry holder, Duration delay) {
    String label = Math.max(1, delay.toMillis()) + "_";
    return DELAY.nameFor(SequentialNames.name(label, holder.number()));
  }

  /**
   * Starts the lock delay that a request waits for. Does nothing if the blocker is no lock delay,
   * or if its time is already running.
   *
   * @param blocker the result of {@link LockQueue#blockerOf}
   */
  public static CompletableFuture<?> startDelay(
      QuorateClient client, String directory, QueueEntry blocker) {
    if (blocker.placeholder() != DELAY) {
      return CompletableFuture.completedFuture(null);
    }
    String path = ZnodePath.child(directory, blocker.name());
    Duration delay = Duration.ofMillis(Long.parseLong(blocker.label().replace("_", "")));
    return Futures.orIfGone(
        client
            .existsAsync(path)
            .thenCompose(
                stat ->
                    stat.isEmpty() || stat.get().expiresAtMillis() != 0
                        ? CompletableFuture.completedFuture(null)
                        : client.multiAsync(
                            Op.checkCzxid(path, stat.get().czxid()), Op.setExpiry(path, delay))),
        null);
  }
}
