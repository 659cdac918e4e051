package io.quorate.samples.benchmark;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * The locks and notifications of one client library. Each call does what the library's
 * documentation recommends, with the default settings.
 */
interface Coordinator extends AutoCloseable {

  /** The connect strings, which the clients use in turn by their numbers. */
  List<String> servers();

  /** A lock as seen by one client; confined to one thread. */
  interface Lock {
    void acquire() throws Exception;

    void release() throws Exception;

    /** Returns the fencing token of the current grant, if the library has such tokens. */
    default OptionalLong token() {
      return OptionalLong.empty();
    }

    /** Whether the holder has had no reason to stop its work since it got the lock. */
    default boolean wasAlwaysSafe() {
      throw new UnsupportedOperationException("This library does not tell.");
    }
  }

  /** A resource that must be closed. */
  interface Handle extends AutoCloseable {
    @Override
    void close() throws Exception;
  }

  /** Changes one value. */
  interface Writer extends Handle {
    /** Returns when the value is written. */
    void write(String value) throws Exception;

    @Override
    default void close() throws Exception {}
  }

  /** Returns the lock at {@code path}, for the client with this number. */
  default Lock lock(int client, String path) throws Exception {
    throw lacks("locks");
  }

  /** Returns a lock that its client keeps after a release, if the library offers that. */
  default Lock cachedLock(int client, String path) throws Exception {
    return lock(client, path);
  }

  /** Returns one permit of a semaphore, if the library has semaphores. */
  default Lock permit(int client, String path, int limit) throws Exception {
    throw lacks("semaphores");
  }

  /**
   * Returns a writer on client 0 for a value that client 1 watches. Client 1 has read the present
   * value when this returns.
   */
  default Writer value(String path, Consumer<String> onChange) throws Exception {
    throw lacks("notifications");
  }

  /** Returns a writer for a new plain znode. */
  default Writer writer(int client, String path) throws Exception {
    throw lacks("znodes");
  }

  /** One service as seen by one connected client. */
  interface Registry {
    /** Registers {@link FleetWorkloads#json} until the client closes, and waits for the answer. */
    void register(String host) throws Exception;

    /** Loads and decodes all instances, and then follows their changes. */
    Caller follow() throws Exception;
  }

  /** A copy of the instances of a service. */
  record Caller(IntSupplier size, Handle handle) {}

  /** Connects the client with this number, if the library offers discovery. */
  default Registry registry(int client, String service) throws Exception {
    throw lacks("discovery");
  }

  /** Opens a new work queue. */
  default QueueSide queue(String name) throws Exception {
    throw lacks("queues");
  }

  default SharedRecipes sharedRecipes() {
    throw lacks("counters");
  }

  private UnsupportedOperationException lacks(String what) {
    return new UnsupportedOperationException(getClass().getSimpleName() + " has no " + what + ".");
  }

  @Override
  default void close() {}
}
