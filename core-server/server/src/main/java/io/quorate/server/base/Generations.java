package io.quorate.server.base;

import java.util.ArrayList;

/**
 * Tells the writer of a copy-on-write structure which parts an open view can see.
 *
 * <p>Each part has a stamp: the generation in which it was created or copied. {@link #pin} opens a
 * view and begins a new generation. The writer copies a part before a change if an open view can
 * see it, and changes it in place otherwise.
 *
 * <p>Confined to the writer's thread, except where {@link Pin} says otherwise.
 */
public final class Generations {
  private final ArrayList<Pin> pins = new ArrayList<>();
  private final OpenViews views = new OpenViews();
  private long current = 1;
  private long sharedUpTo;

  /** The stamp for new parts and copies. */
  public long current() {
    return current;
  }

  /** Returns the account of the memory that views retain. */
  public OpenViews views() {
    return views;
  }

  /** Whether an open view can see a part with that stamp. */
  public boolean isShared(long stamp) {
    if (sharedUpTo != 0 && pins.get(pins.size() - 1).closed) {
      forgetClosedPins();
    }
    return stamp <= sharedUpTo;
  }

  /** Preserves all current parts until the pin is closed. */
  public Pin pin() {
    views.settle();
    forgetClosedPins();
    Pin pin = new Pin(current);
    pins.add(pin);
    sharedUpTo = current;
    current++;
    return pin;
  }

  private void forgetClosedPins() {
    pins.removeIf(pin -> pin.closed);
    sharedUpTo = pins.isEmpty() ? 0 : pins.get(pins.size() - 1).generation;
  }

  /** Preserves the parts of a view. */
  public static final class Pin implements AutoCloseable {
    private final long generation;

    /** Volatile, so that the view's last reads happen before the writer's next changes. */
    private volatile boolean closed;

    private volatile boolean urgent;
    private volatile boolean revoked;
    private final ArrayList<Runnable> readers = new ArrayList<>();

    private Pin(long generation) {
      this.generation = generation;
    }

    long generation() {
      return generation;
    }

    /** Whether the reader should finish as fast as it can, or risk a revocation. Any thread. */
    public boolean isUrgent() {
      return urgent;
    }

    void hurry() {
      urgent = true;
    }

    /**
     * Whether the view retains too much memory, so that its reader must give up. The view stays
     * valid until it is closed. Any thread.
     */
    public boolean isRevoked() {
      return revoked;
    }

    /**
     * Runs an action on the writer's thread when the view is revoked. A reader that can block must
     * drop all its references to the view in this action.
     */
    public void whenRevoked(Runnable action) {
      if (revoked) {
        action.run();
      } else {
        readers.add(action);
      }
    }

    void revoke() {
      revoked = true;
      readers.forEach(Runnable::run);
      forgetReaders();
    }

    void forgetReaders() {
      readers.clear();
    }

    public boolean isClosed() {
      return closed;
    }

    /** Ends the view. Any thread may call this, also repeatedly. */
    @Override
    public void close() {
      closed = true;
    }
  }
}
