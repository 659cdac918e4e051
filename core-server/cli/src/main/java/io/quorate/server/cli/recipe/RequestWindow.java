package io.quorate.server.cli.recipe;

import java.util.ArrayDeque;
import java.util.Deque;

/** Keeps a limited number of reads in flight, and handles their results in order. */
final class RequestWindow {
  /** So many results of any size can wait in memory. */
  private static final int REQUESTS_MAX = 32;

  private final Deque<Completion> inFlight = new ArrayDeque<>();

  /** Waits for the result of a request and handles it. */
  interface Completion {
    void run() throws InterruptedException;
  }

  /** Adds a request that was sent. Completes the oldest one if the window is full. */
  void add(Completion completion) throws InterruptedException {
    inFlight.add(completion);
    if (inFlight.size() >= REQUESTS_MAX) {
      inFlight.remove().run();
    }
  }

  /** Completes all requests. */
  void drain() throws InterruptedException {
    while (!inFlight.isEmpty()) {
      inFlight.remove().run();
    }
  }
}
