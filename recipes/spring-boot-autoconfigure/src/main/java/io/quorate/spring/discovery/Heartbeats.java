package io.quorate.spring.discovery;

import io.quorate.spring.QuorateEvents;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;

/**
 * Publishes a {@code HeartbeatEvent} when services or instances have changed. The gateway rebuilds
 * all routes for each event, so the changes of a short time become one event.
 */
final class Heartbeats {
  private static final long GATHER_MILLIS = 250;

  private final QuorateEvents events;
  private final AtomicLong changes = new AtomicLong();
  private final AtomicBoolean busy = new AtomicBoolean();

  Heartbeats(QuorateEvents events) {
    this.events = events;
  }

  void changed() {
    changes.incrementAndGet();
    schedule();
  }

  private void schedule() {
    if (busy.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(GATHER_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(this::publish);
    }
  }

  private void publish() {
    long count = changes.get();
    // Listeners ignore a value that equals the last one, and Eureka's values are numbers.
    var unused =
        events
            .publish(new HeartbeatEvent(this, "quorate-" + count))
            .thenRun(
                () -> {
                  busy.set(false);
                  if (changes.get() != count) {
                    schedule();
                  }
                });
  }
}
