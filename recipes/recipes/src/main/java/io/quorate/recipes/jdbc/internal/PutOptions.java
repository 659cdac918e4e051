package io.quorate.recipes.jdbc.internal;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import io.quorate.recipes.jdbc.internal.OutboxTable.OutboxRow;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.recipes.queue.internal.NewItem;
import io.quorate.recipes.queue.internal.QueueCore;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The column {@code options} of the outbox. It also describes the queue, so that a process without
 * a handle can relay the row.
 */
record PutOptions(
    String path,
    long capacity,
    long capacityBytes,
    int priority,
    long delayMillis,
    long notBeforeMillis,
    @Nullable String id,
    @Nullable String key,
    boolean isIdGenerated) {

  private static final StoredJson<PutOptions> JSON =
      new StoredJson<>(
          new StoredFormat("A row of quorate_outbox for", 1, "Repair or delete that row."),
          PutOptions.class);

  private static final int ROUND_UP_NANOS = 999_999;

  static PutOptions of(QueueCore queue, NewItem item) {
    return new PutOptions(
        queue.root(),
        queue.limits().items(),
        queue.limits().bytes(),
        item.priority(),
        item.delay().plusNanos(ROUND_UP_NANOS).toMillis(),
        item.notBefore().toEpochMilli(),
        item.id(),
        item.key(),
        item.isIdGenerated());
  }

  static PutOptions decode(String queue, byte[] data) {
    return JSON.decode(queue, data);
  }

  byte[] encode() {
    return JSON.encode(this);
  }

  /** Returns the item of a row, with the rest of its delay. */
  NewItem item(OutboxRow row) {
    return new NewItem(
        row.payload(),
        priority,
        Duration.ofMillis(Math.max(0, delayMillis - row.age().toMillis())),
        Instant.ofEpochMilli(notBeforeMillis),
        id,
        key,
        isIdGenerated);
  }

  /** Returns a handle with the limits that the producer had. */
  QueueCore queue(QuorateClient client) {
    return new WorkQueue<>(client, path, Codec.BYTES)
        .capacity(capacity)
        .capacityBytes(capacityBytes)
        .spi()
        .core();
  }
}
