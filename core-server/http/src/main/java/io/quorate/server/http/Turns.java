package io.quorate.server.http;

import io.netty.channel.EventLoop;
import io.quorate.server.threads.Threads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Futures that complete on an event loop, in a later turn. Thread-safe. */
final class Turns {
  private Turns() {}

  static CompletableFuture<Void> next(EventLoop loop) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    loop.execute(() -> turn.complete(null));
    return turn;
  }

  static CompletableFuture<Void> after(EventLoop loop, Duration delay) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    var unused = Threads.after(loop, delay, () -> turn.complete(null));
    return turn;
  }
}
