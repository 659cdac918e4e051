package io.quorate.recipes.lock.internal.work;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.AbstractGrant;
import io.quorate.recipes.lock.internal.GrantRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the session open while work runs under one of its grants. Closing the session earlier would
 * give the grant to the next waiter. Work counts until its grant is released or lost. Thread-safe.
 */
public final class RunningWork {
  private static final Logger LOG = LoggerFactory.getLogger(RunningWork.class);

  /** A close must poll, because no event reports the end of a thread. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final QuorateClient client;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Its monitor guards {@link #closing} and the work of all grants. */
  private final GrantRegistry grants;

  private boolean closing;

  private RunningWork(QuorateClient client, GrantRegistry grants) {
    this.client = client.spi().forRecipes();
    this.grants = grants;
  }

  public static RunningWork of(QuorateClient client) {
    GrantRegistry grants = GrantRegistry.of(client);
    return client.spi().shared(RunningWork.class, () -> new RunningWork(client, grants));
  }

  /**
   * Records that the current thread works under a grant. The work also ends with the thread.
   *
   * @return false if the work must not begin, because the client is closing
   */
  public boolean addThread(AbstractGrant grant) {
    synchronized (grants) {
      boolean admitted = admits(Thread.currentThread());
      if (admitted) {
        grant.assign(Thread.currentThread(), grant.work().stop());
      }
      return admitted;
    }
  }

  /**
   * Records work that releases its grant itself, on any thread.
   *
   * @param stop asks the work to end when the close begins; must not block
   * @return false if the work must not begin, because the client is closing
   */
  public boolean addTask(AbstractGrant grant, Runnable stop) {
    return addTask(grant, stop, Thread.currentThread());
  }

  /**
   * Like {@link #addTask(AbstractGrant, Runnable)}, for a grant that another thread has requested.
   */
  public boolean addTask(AbstractGrant grant, Runnable stop, Thread requester) {
    synchronized (grants) {
      boolean admitted = admits(requester);
      if (admitted) {
        grant.assign(grant.work().thread(), stop);
      }
      return admitted;
    }
  }

  /** Like {@link #addTask}, for the calls that share the scope of a lock. */
  public boolean addScope(GrantScope scope) {
    // A lock on the path of an enclosing leadership shares its term, which is recorded already.
    return !(scope.grant() instanceof AbstractGrant grant) || addTask(grant, scope.root()::revoke);
  }

  /** Returns the exception for work that was not admitted. */
  public static ClientClosedException refusal(Object what) {
    return new ClientClosedException("Cannot acquire " + what + ", because the client is closing.");
  }

  private boolean admits(Thread thread) {
    // Running work may need further locks in order to finish.
    return !closing
        || held().anyMatch(grant -> thread.equals(grant.work().thread()))
        || ThreadScopes.of(client).all().stream().map(GrantScope::grant).anyMatch(Grant::isHeld);
  }

  private Stream<AbstractGrant> held() {
    return grants.all().stream().filter(Grant::isHeld);
  }

  private static boolean isInUse(AbstractGrant grant) {
    Thread worker = grant.work().thread();
    return grant.work().stop() != null || (worker != null && worker.isAlive());
  }

  private List<String> pathsInUse() {
    synchronized (grants) {
      return held().filter(RunningWork::isInUse).map(Grant::path).distinct().toList();
    }
  }

  /** Closes the client after the last work. The first call waits up to the request timeout. */
  public void closeClient() {
    boolean first;
    List<Runnable> stops;
    synchronized (grants) {
      first = !closing;
      closing = true;
      // A thread that closes the client has finished with its own locks.
      held()
          .filter(grant -> Thread.currentThread().equals(grant.work().thread()))
          .forEach(grant -> grant.assign(null, grant.work().stop()));
      stops = held().flatMap(grant -> Stream.ofNullable(grant.work().stop())).toList();
    }
    if (first) {
      stops.forEach(Runnable::run);
      if (!pathsInUse().isEmpty()) {
        closeWhenIdle();
        Waits.quietly(client, ended, client.requestTimeout());
      }
    }
    List<String> inUse = pathsInUse();
    if (inUse.isEmpty()) {
      client.close();
    } else if (first) {
      LOG.warn(
          "Work still runs under {}, so client {} stays open until that work ends. If the process"
              + " exits first, other clients wait until its session expires. If the work hangs, use"
              + " quorate break.",
          inUse,
          client.clientName());
    }
  }

  private void closeWhenIdle() {
    if (pathsInUse().isEmpty()) {
      ended.complete(null);
      client.close();
    } else {
      client.spi().schedule(POLL_INTERVAL, this::closeWhenIdle);
    }
  }
}
