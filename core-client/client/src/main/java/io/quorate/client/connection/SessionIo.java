package io.quorate.client.connection;

import io.quorate.client.session.SessionConfig;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/**
 * The thread, the timers and the connections that a {@link SessionDriver} uses. {@link ClientIo}
 * implements them with sockets.
 *
 * <p>{@link #execute}, {@link #schedule}, {@link #keepJvmAlive}, {@link #inThread} and {@link
 * #isEnding} can be called on any thread, the other methods only on the I/O thread.
 */
public interface SessionIo {

  /** Receives the events of one connection, on the I/O thread. */
  interface Events {
    /** The connection is established. */
    void up();

    void received(ServerMessage message);

    /** There is nothing more to read for now. Also follows the first parts of a long message. */
    void idle();

    /**
     * The connection has failed or was closed by the server. Called at most once, and followed by
     * {@link #idle}.
     *
     * @param cause a text for messages and the log
     */
    void down(String cause);
  }

  /** A connection, or the attempt to establish one. */
  interface Link {
    /** Queues a message. Does nothing unless the connection is established. */
    void write(ClientMessage message);

    /** Sends the queued messages. */
    void flush();

    /**
     * Starts or stops reading.
     *
     * @param wanted false to leave the messages of the server in the socket
     */
    void read(boolean wanted);

    /** Sends the queued messages and closes the connection. */
    void close();
  }

  /**
   * Starts to connect.
   *
   * @param server the text of a {@link ServerAddress}
   */
  Link connect(String server, Events events);

  /**
   * Runs a task on the I/O thread, after the tasks before it and never on the calling thread.
   *
   * @throws RejectedExecutionException if the I/O thread has ended
   */
  void execute(Runnable task);

  /**
   * Runs a task on the I/O thread after a delay. The task does not run if the thread has ended.
   *
   * @param delayNanos zero or more
   * @return cancels the task; can run on any thread
   */
  Runnable schedule(long delayNanos, Runnable task);

  /**
   * Returns how often a session must read its clock. Real timers stand still while the machine
   * sleeps, so a long one would report a lost session late.
   */
  default long tickIntervalMaxNanos() {
    return Long.MAX_VALUE;
  }

  /**
   * Keeps the JVM running after its main thread has ended.
   *
   * @param why the name of the thread that does this, as it appears in a thread dump
   * @return lets the JVM exit, as the end of the I/O thread does
   */
  Runnable keepJvmAlive(String why);

  /** Returns the runner for one client. The default opens its own sessions and keeps them alive. */
  default SessionRunner runner(
      SessionConfig config, LongSupplier clock, LongSupplier random, SessionDriver.Sink sink) {
    return new SessionDriver(config, clock, random, sink, this);
  }

  /** Whether the caller is on the I/O thread. */
  boolean inThread();

  /** Whether the I/O thread has ended or is about to end. */
  boolean isEnding();

  /** Ends the I/O thread after the tasks that it already has. */
  void shutDown();
}
