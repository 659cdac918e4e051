package io.quorate.recipes.queue.internal;

import io.quorate.client.internal.DrainSpi;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a handle that the outbox and the adapters need.
 *
 * @param options an empty item with the options of the view
 */
public record QueueSpi<T>(
    QueueCore core, Poller poller, Codec<T> codec, NewItem options, @Nullable Grant guard)
    implements DrainSpi {
  /** Encodes and checks a value. */
  public NewItem item(T value) {
    return options.withPayload(codec.encode(Objects.requireNonNull(value, "value")));
  }

  @Override
  public CompletableFuture<Progress> progressAsync() {
    return new QueueProgress(core.client(), core.root()).read();
  }
}
