package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.ClientSpi;
import io.quorate.client.CreateOptions;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.lock.DistributedLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.core.env.Environment;

/** The lock of one {@link Locked} method. */
final class LockSource implements GrantSource {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** A child of the lock that expires with the minimum hold, and so outlasts its session. */
  private static final String MARKER = "/.hold";

  private final Supplier<Quorate> quorate;
  private final LockPath path;
  private final boolean skip;
  private final boolean cached;
  private final Duration timeout;
  private final Duration minimum;

  /**
   * @throws IllegalArgumentException if an attribute is invalid
   */
  LockSource(Supplier<Quorate> quorate, Locked locked, LockPath path, Environment environment) {
    this.quorate = quorate;
    this.path = path;
    this.skip = locked.skip();
    this.cached = locked.cached();
    this.timeout =
        locked.timeout().isEmpty()
            ? skip ? Duration.ZERO : TIMEOUT
            : duration("timeout", environment.resolveRequiredPlaceholders(locked.timeout()));
    this.minimum =
        duration("holdAtLeast", environment.resolveRequiredPlaceholders(locked.holdAtLeast()));
  }

  /** Parses an attribute of an annotation. */
  static Duration duration(String attribute, String text) {
    String expected =
        "Expected %s with a unit, such as 500ms or 1m, found '%s'.".formatted(attribute, text);
    // Spring reads a bare number as milliseconds, which is rarely the intention here.
    if (text.matches("\\+?0*[1-9]\\d*")) {
      throw new IllegalArgumentException(expected);
    }
    Duration duration;
    try {
      duration = DurationStyle.detectAndParse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(expected, e);
    }
    if (duration.isNegative() || duration.toDays() > 365) {
      throw new IllegalArgumentException(
          "Expected %s from zero to 365 days, found '%s'.".formatted(attribute, text));
    }
    return duration;
  }

  @Override
  public boolean skips() {
    return skip;
  }

  @Override
  public Request request(MethodInvocation call) {
    String at = path.of(call);
    return enclosing -> {
      Hold shared = Hold.share(enclosing, at);
      if (shared != null) {
        shared.keepAtLeast(minimum);
        return CompletableFuture.completedFuture(shared);
      }
      DistributedLock plain = quorate.get().lock(at);
      DistributedLock lock = cached ? plain.cached() : plain;
      return skip
          ? GrantSource.then(lock.tryAcquireAsync(timeout), this::unlessMarked)
          : GrantSource.then(
              lock.acquireAsync(timeout),
              grant -> CompletableFuture.completedFuture(hold(grant, false)));
    };
  }

  /** Skips the call if the minimum hold of a process that has ended is not over yet. */
  private CompletableFuture<@Nullable Hold> unlessMarked(@Nullable Grant grant) {
    if (grant == null || minimum.toMillis() == 0) {
      return CompletableFuture.completedFuture(grant == null ? null : hold(grant, false));
    }
    Op mark = Op.create(grant.path() + MARKER, null, CreateOptions.DEFAULT.withExpiry(minimum));
    return client()
        .multiAsync(grant.guard(), mark)
        .<@Nullable Hold>handle(
            (done, failure) -> {
              if (failure == null) {
                return hold(grant, true);
              }
              var unused = grant.releaseAsync();
              if (failure instanceof NodeExistsException) {
                return null;
              }
              throw new CompletionException(failure);
            });
  }

  private Hold hold(Grant grant, boolean marked) {
    ClientSpi spi = client().spi();
    long acquiredNanos = spi.nanoTime();
    Runnable release =
        () -> {
          if (marked) {
            // The servers may delete an expired znode a moment late, which would skip a call.
            var unused = client().multiAsync(grant.guard(), Op.delete(grant.path() + MARKER));
          }
          var unused = grant.releaseAsync();
        };
    Hold hold =
        new Hold(
            grant,
            ended -> {
              Duration left = ended.minimum().minusNanos(spi.nanoTime() - acquiredNanos);
              if (left.isNegative() || left.isZero()) {
                release.run();
              } else {
                spi.schedule(left, release);
              }
            });
    hold.keepAtLeast(minimum);
    grant.onLost(loss -> hold.revoke());
    return hold;
  }

  private QuorateClient client() {
    return quorate.get().client().spi().forRecipes();
  }
}
