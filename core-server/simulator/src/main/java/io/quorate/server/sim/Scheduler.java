package io.quorate.server.sim;

import java.io.PrintStream;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The time, randomness and trace of one run. Events wait in a heap, ordered by time and then by the
 * order of scheduling. All parts of a run belong to one scheduler, and runs share nothing.
 */
final class Scheduler {
  /** A scheduled event. */
  private record Event(long timeNanos, long seq, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(timeNanos, other.timeNanos);
      return byTime != 0 ? byTime : Long.compare(seq, other.seq);
    }
  }

  private final long seed;
  private final boolean evenDelays;
  private final Trace trace;
  private final Coverage coverage = new Coverage();
  private final PriorityQueue<Event> heap = new PriorityQueue<>();
  private long nowNanos;
  private long seq;
  private long steps;

  /**
   * @param log where to print the trace; null for nowhere
   */
  Scheduler(long seed, @Nullable PrintStream log) {
    this(seed, false, log);
  }

  /**
   * @param evenDelays whether the network and the machines always take the same time. A change of
   *     the code then does not change the order of the other messages.
   */
  Scheduler(long seed, boolean evenDelays, @Nullable PrintStream log) {
    this.seed = seed;
    this.evenDelays = evenDelays;
    this.trace = new Trace(log);
  }

  /**
   * Returns the random stream with this name. Each call restarts the stream, so keep the result.
   */
  Xoshiro256 random(String name) {
    boolean delays = name.startsWith("net/") || name.startsWith("machine/");
    return evenDelays && delays ? Xoshiro256.middle() : Xoshiro256.named(seed, name);
  }

  long seed() {
    return seed;
  }

  /** True time of the run, nanoseconds from 0; servers and clients see it through their clocks. */
  long now() {
    return nowNanos;
  }

  /** The number of events executed so far. */
  long steps() {
    return steps;
  }

  Trace trace() {
    return trace;
  }

  Coverage coverage() {
    return coverage;
  }

  void after(long delayNanos, Runnable action) {
    if (delayNanos < 0) {
      throw new IllegalArgumentException("delay must be 0 or more, found " + delayNanos);
    }
    heap.add(new Event(nowNanos + delayNanos, seq++, action));
  }

  void at(long timeNanos, Runnable action) {
    after(Math.max(0, timeNanos - nowNanos), action);
  }

  /** Executes the next event. Returns false if there is none. */
  boolean step() {
    Event event = heap.poll();
    if (event == null) {
      return false;
    }
    nowNanos = event.timeNanos();
    steps++;
    event.action().run();
    return true;
  }

  void note(String text) {
    if (trace.isPrinted()) {
      trace.add(nowNanos, Trace.Kind.NOTE, 0, 0, 0, text);
    }
  }
}
