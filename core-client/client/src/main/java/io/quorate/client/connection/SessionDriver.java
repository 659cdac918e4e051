package io.quorate.client.connection;

import io.quorate.client.session.SessionConfig;
import io.quorate.client.session.SessionInput;
import io.quorate.client.session.SessionMachine;
import io.quorate.client.session.SessionOutput;
import io.quorate.protocol.message.ServerMessage;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link SessionMachine} on its own I/O thread.
 *
 * <p>Inputs can come from any thread. The driver handles them in batches, with one wake-up, one
 * flush and one hand-over of callbacks for each batch.
 */
public final class SessionDriver implements SessionRunner {
  /** The largest number of inputs before a flush. */
  private static final int BATCH_MAX = 1024;

  /** Receives the outputs of the machine that do not concern the network, on the I/O thread. */
  public interface Sink {
    /**
     * Receives the safe deadline, before the outputs of each step.
     *
     * @param nanos until when the ensemble keeps the session
     * @param contactNanos see {@link SessionMachine#contactNanos}
     */
    void safeUntil(long nanos, long contactNanos);

    void output(SessionOutput output);

    /** Whether the driver should read from the server. Called after each batch. */
    boolean wantsMore();

    /** All outputs of a batch were delivered. */
    void batchEnded();
  }

  private final LongSupplier clock;
  private final SessionMachine machine;
  private final Sink sink;
  private final SessionIo io;
  private final Queue<SessionInput> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean wakeUpDue = new AtomicBoolean();

  // Confined to the I/O thread.
  private SessionIo.@Nullable Link link;
  private @Nullable Runnable cancelTick;
  private long tickAtNanos = Long.MAX_VALUE;

  /**
   * @param clock monotonic nanoseconds, starting near 0
   */
  public SessionDriver(
      SessionConfig config, LongSupplier clock, LongSupplier random, Sink sink, SessionIo io) {
    this.clock = clock;
    this.machine = new SessionMachine(config, random);
    this.sink = sink;
    this.io = io;
  }

  @Override
  public void start() {
    submit(new SessionInput.Tick());
  }

  @Override
  public boolean submit(SessionInput input) {
    inbox.add(input);
    if (wakeUpDue.compareAndSet(false, true)) {
      try {
        io.execute(this::drain);
      } catch (RejectedExecutionException e) {
        return false;
      }
    }
    return !io.isEnding();
  }

  private void drain() {
    wakeUpDue.set(false);
    for (int i = 0; i < BATCH_MAX; i++) {
      SessionInput input = inbox.poll();
      if (input == null) {
        break;
      }
      step(input);
    }
    endBatch();
    if (!inbox.isEmpty() && wakeUpDue.compareAndSet(false, true)) {
      io.execute(this::drain);
    }
  }

  private void step(SessionInput input) {
    long now = clock.getAsLong();
    var outputs = machine.step(input, now);
    sink.safeUntil(machine.safeUntilNanos(), machine.contactNanos());
    for (SessionOutput output : outputs) {
      if (output instanceof SessionOutput.Send send) {
        SessionIo.Link to = link;
        if (to != null) {
          to.write(send.message());
        }
      } else if (output instanceof SessionOutput.Connect connect) {
        link = io.connect(connect.server(), new Connection(connect.connection()));
      } else if (output instanceof SessionOutput.Disconnect) {
        disconnect();
      } else {
        sink.output(output);
        if (output instanceof SessionOutput.Closed) {
          emptyInbox();
        }
      }
    }
  }

  /**
   * Ends the inputs that wait for a wake-up, because that may now come too late. A later caller of
   * {@link #submit} sees that the I/O thread is ending.
   */
  private void emptyInbox() {
    for (SessionInput input = inbox.poll(); input != null; input = inbox.poll()) {
      step(input);
    }
  }

  private void endBatch() {
    SessionIo.Link to = link;
    if (to != null) {
      to.flush();
    }
    sink.batchEnded();
    readIfWanted();
    scheduleTick();
  }

  @Override
  public void readIfWanted() {
    SessionIo.Link from = link;
    if (from != null) {
      from.read(sink.wantsMore());
    }
  }

  /** Replaces a timer only by an earlier one, because a tick that comes too early does no harm. */
  private void scheduleTick() {
    long next = machine.nextTickNanos();
    if (next >= tickAtNanos || io.isEnding()) {
      return;
    }
    Runnable cancelBefore = cancelTick;
    if (cancelBefore != null) {
      cancelBefore.run();
    }
    tickAtNanos = next;
    cancelTick =
        io.schedule(
            Math.min(Math.max(0, next - clock.getAsLong()), io.tickIntervalMaxNanos()),
            () -> {
              tickAtNanos = Long.MAX_VALUE;
              step(sink.wantsMore() ? new SessionInput.Tick() : new SessionInput.Unread());
              endBatch();
            });
  }

  private void disconnect() {
    SessionIo.Link open = link;
    link = null;
    if (open != null) {
      open.close();
    }
  }

  /** Passes the events of one connection to the machine. */
  private final class Connection implements SessionIo.Events {
    private final long number;

    /** Whether the current read has completed a message. */
    private boolean hasMessage;

    Connection(long number) {
      this.number = number;
    }

    @Override
    public void up() {
      step(new SessionInput.Connected(number));
      endBatch();
    }

    @Override
    public void received(ServerMessage message) {
      hasMessage = true;
      step(new SessionInput.Received(number, message));
    }

    @Override
    public void idle() {
      if (!hasMessage) {
        step(new SessionInput.Unread());
      }
      hasMessage = false;
      endBatch();
    }

    @Override
    public void down(String cause) {
      step(new SessionInput.Disconnected(number, cause));
    }
  }
}
