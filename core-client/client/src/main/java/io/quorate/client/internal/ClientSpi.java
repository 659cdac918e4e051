package io.quorate.client.internal;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.quorate.client.Children;
import io.quorate.client.ChildrenPage;
import io.quorate.client.MultiResult;
import io.quorate.client.OtherEnsembleException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.ResultTooLargeException;
import io.quorate.client.ServerRefusedException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.WatchListener;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.NumberRange;
import io.quorate.data.internal.OpResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The threads, the clock and the shared state of a client, for libraries that build on it.
 * Applications do not need this interface, and it can change in any release.
 *
 * <p>Get it from {@link QuorateClient#spi}. A recipe that takes its threads, time and random
 * numbers from here also runs in a simulator. All methods are thread-safe and return at once.
 *
 * <p>A <em>view</em> is a client that shares the session of this one. Closing it closes both.
 */
public interface ClientSpi {
  /**
   * {@return a view for one task that must not collect too much data} When the results of its reads
   * together exceed the limit, further reads fail with {@link ResultTooLargeException}. Views from
   * {@link QuorateClient#spi} have no limit.
   *
   * @param bytesMax the limit, in which each read also counts a few hundred bytes
   */
  QuorateClient withReadLimit(long bytesMax);

  /**
   * Reads an ephemeral znode of the present session, without waiting for earlier requests. The
   * result can therefore lack their changes. It fails at once if there is no connection.
   *
   * @param path the path of the znode
   * @return its stat; empty if it is missing or does not belong to the session
   */
  CompletableFuture<Optional<ZnodeStat>> peek(String path);

  /**
   * Reads a page of the recorded changes at and below a path.
   *
   * @param path a value, or a folder of values
   * @param fromKey the {@code nextKey} of the previous page; empty for the first page
   * @param versions the largest number of entries for each value; 0 reads only the newest number
   * @return a future of the changes that this client may see
   */
  CompletableFuture<OpResult.HistoryPage> historyAsync(String path, String fromKey, int versions);

  /**
   * Reads one page of the children of a znode, and sets a one-shot watch on all its children.
   *
   * @param path the path of the parent
   * @param afterName the page starts after this name; empty for the first page
   * @param limit the largest number of names, from 1 to {@link QuorateClient#PAGE_MAX}
   * @param listener hears of the next change of the children
   * @return a future of the page
   */
  CompletableFuture<ChildrenPage> childrenPageAsync(
      String path, String afterName, int limit, WatchListener listener);

  /**
   * {@return the children of a znode, of which those with another number can be missing}
   *
   * @param path the path of the parent
   * @param numbers the sequential children that the caller needs
   */
  CompletableFuture<Children> childrenAsync(String path, NumberRange numbers);

  /**
   * Reads the clock of the client's server, which is never behind the log time. This needs no
   * permission and no write. The clock of the leader can differ from it.
   *
   * @return a future of the milliseconds since 1970. It fails with {@link ServerRefusedException}
   *     if the server knows only version 1 of the state machine
   */
  CompletableFuture<Long> timeAsync();

  /**
   * Checks that a version of the state machine is in force. A success is cached for the session.
   *
   * @param version the oldest version that suffices
   * @return a future that fails with {@link ServerRefusedException} if the version is older
   */
  CompletableFuture<Void> requireVersionAsync(int version);

  /** Returns the result of one operation of a multi, as the server has sent it. */
  OpResult resultOf(MultiResult multi, int index);

  /**
   * {@return a view whose futures and listeners run on threads of the client itself} They must not
   * block. A recipe with this view keeps working while all threads of {@link
   * QuorateClientBuilder#executor} are busy.
   */
  QuorateClient forRecipes();

  /**
   * {@return a view whose futures, listeners and executor run on the I/O thread} This saves a
   * change of threads for each answer.
   *
   * <p>Code on that thread must neither wait nor call the application, because the thread also
   * keeps the session alive. {@link #newSerialExecutor} uses other threads.
   */
  QuorateClient onIoThread();

  /**
   * {@return a view without a request timeout} Each operation ends with a definite result, or with
   * its session. If the servers cannot tell the outcome of a write because their disks are full,
   * the client gives its session up.
   */
  QuorateClient withoutRequestTimeout();

  /** {@return a view that takes and returns absolute paths} */
  QuorateClient withoutNamespace();

  /**
   * {@return {@link System#nanoTime} plus the time that the machine has slept, or the time of a
   * test's clock}
   */
  long nanoTime();

  /** {@return random bits for jitter} They are not suitable for secrets. */
  long nextLong();

  /** {@return random bits that other clients cannot predict} */
  long nextSecret();

  /**
   * {@return an executor that runs tasks in order, on the threads that complete this view's
   * futures} It never runs a task on the calling thread.
   */
  Executor executor();

  /**
   * {@return a new serial executor that slow tasks of other executors do not delay} It uses the
   * threads of {@link #executor()}, but never the I/O thread.
   *
   * @param name appears in the log if a task is slow or throws an exception
   */
  Executor newSerialExecutor(String name);

  /**
   * {@return a new serial executor for listeners of the application} It uses {@link
   * QuorateClientBuilder#executor} if there is one.
   *
   * @param name appears in the log if a task is slow or throws an exception
   */
  Executor newCallbackExecutor(String name);

  /**
   * {@return an executor for the I/O thread, followed by one for each queue of callbacks} Blocking
   * all of them in this order pauses the client.
   *
   * @param name appears in the log if a task is slow or throws an exception
   */
  List<Executor> allExecutors(String name);

  /**
   * Runs a task on {@link #executor()} after a delay.
   *
   * @param delay the time to wait; a negative one counts as zero
   * @param task the task to run
   * @return cancels the task when it is closed, unless the task has already started
   */
  Subscription schedule(Duration delay, Runnable task);

  /**
   * Keeps the JVM running after its main thread has ended. A recipe that works in the background
   * needs this, because the threads of a client are daemons.
   *
   * @param why a name for the thread that keeps the JVM running, as it appears in a thread dump
   * @return lets the JVM exit when it is closed. Closing the client does the same
   */
  Subscription keepJvmAlive(String why);

  /**
   * Declares that work still runs under a session. The client ends a lost session at the servers
   * only after all such work. The servers still end it after its timeout.
   *
   * @param sessionId a present or lost session of this client
   * @return declares the end of the work when it is closed
   */
  Subscription keepSession(long sessionId);

  /** {@return whether this is a thread of the client, which must not wait for its results} */
  boolean onCallbackThread();

  /**
   * {@return whether there has been no connection for 2 s} Then {@link QuorateClient#close} does
   * not wait for servers.
   */
  boolean isOutOfReach();

  /** {@return the servers that the client was built with, each as {@code host:port}} */
  List<String> servers();

  /** {@return the id of the ensemble of the newest session; 0 before the first one} */
  long clusterId();

  /**
   * Returns when the client sent the newest ping, write or attach that a server has confirmed. The
   * client has received the events of all changes before this time.
   *
   * @return nanoseconds of {@link #nanoTime}; a time long ago before the first session
   */
  long lastContactNanos();

  /**
   * Creates the exception for a recipe that has waited for the servers in vain.
   *
   * @param failure the beginning of the message, which continues with "the client is" and {@link
   *     QuorateClient#describeConnection}
   * @return an {@link OtherEnsembleException} if the client refuses the ensemble of all its
   *     servers, otherwise a plain {@link UnavailableException}
   */
  UnavailableException unavailable(String failure);

  /** {@return the meter registry of the client; an empty one if the builder got none} */
  MeterRegistry meters();

  /** {@return the observation registry of the client; a no-op if the builder got none} */
  ObservationRegistry observations();

  /**
   * {@return the object of a type that all views of the client share}
   *
   * @param <T> the type of the object
   * @param type the key of the object
   * @param creator creates the object in the first call, on the calling thread
   */
  <T> T shared(Class<T> type, Supplier<T> creator);

  /**
   * A listener that must know of an event before a later answer extends {@link
   * QuorateClient#safeUntil}.
   */
  interface EarlyListener extends WatchListener {
    /**
     * Runs on the I/O thread before the client handles its next message. It must not wait or throw.
     * {@link #onEvent} follows as usual.
     */
    void onArrival();
  }
}
