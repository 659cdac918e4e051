package io.quorate.recipes.internal.lock;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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

  // Guarded by this.
  private boolean closing;

  private RunningWork(QuorateClient client) {
    this.client = client.spi().forRecipes();
  }

  public static RunningWork of(QuorateClient client) {
    return client.spi().shared(RunningWork.class, () -> new RunningWork(client));
  }

  /**
   * Records that the current thread works under a grant. The work also ends with the thread.
   *
   * @return false if the work must not begin, because the client is closing
   */
  public synchronized boolean addThread(AbstractGrant grant) {
    boolean admitted = admits(Thread.currentThread());
    if (admitted) {
      grant.worker = Thread.currentThread();
    }
    return admitted;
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
  public synchronized boolean addTask(AbstractGrant grant, Runnable stop, Thread requester) {
    boolean admitted = admits(requester);
    if (admitted) {
      grant.stopWork = stop;
    }
    return admitted;
  }

  /** Like {@link #addTask}, for the calls that share the hold of a lock. */
  public boolean addHold(Hold hold) {
    // A lock on the path of an enclosing leadership shares its term, which is recorded already.
    return !(hold.grant() instanceof AbstractGrant grant) || addTask(grant, hold.root()::revoke);
  }

  /** Records that the work under a grant goes on under its replacement, even during the close. */
  synchronized void continueUnder(
      AbstractGrant replacement, AbstractGrant former, @Nullable Thread thread) {
    replacement.worker = thread == null ? former.worker : thread;
    replacement.stopWork = former.stopWork;
  }

  /** Returns the exception for work that was not admitted. */
  public static ClientClosedException refusal(Object what) {
    return new ClientClosedException("Cannot acquire " + what + ", because the client is closing.");
  }

  private boolean admits(Thread thread) {
    // Running work may need further locks in order to finish.
    return !closing
        || held().anyMatch(grant -> thread.equals(grant.worker))
        || ThreadHolds.of(client).all().stream().map(Hold::grant).anyMatch(Grant::isHeld);
  }

  private Stream<AbstractGrant> held() {
    return HeldGrants.of(client).all().stream().filter(Grant::isHeld);
  }

  private static boolean isInUse(AbstractGrant grant) {
    Thread worker = grant.worker;
    return grant.stopWork != null || (worker != null && worker.isAlive());
  }

  private synchronized List<String> pathsInUse() {
    return held().filter(RunningWork::isInUse).map(Grant::path).distinct().toList();
  }

  /** Closes the client after the last work. The first call waits up to the request timeout. */
  public void closeClient() {
    boolean first;
    List<Runnable> stops;
    synchronized (this) {
      first = !closing;
      closing = true;
      // A thread that closes the client has finished with its own locks.
      held()
          .filter(grant -> Thread.currentThread().equals(grant.worker))
          .forEach(grant -> grant.worker = null);
      stops = held().flatMap(grant -> Stream.ofNullable(grant.stopWork)).toList();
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
              + " exits first, other clients wait until its session expires.",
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
