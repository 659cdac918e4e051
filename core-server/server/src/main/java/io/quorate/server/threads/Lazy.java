package io.quorate.server.threads;

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A part of the server that is created at its first use, so that loading its libraries does not
 * delay the start. Thread-safe.
 */
public final class Lazy<T> {
  private final Supplier<T> factory;
  private @Nullable T value;

  public Lazy(Supplier<T> factory) {
    this.factory = factory;
  }

  /** Returns the part. The first caller creates it, while the others wait. */
  public synchronized T get() {
    if (value == null) {
      value = factory.get();
    }
    return value;
  }

  /** Returns the part; empty if it was never used. */
  public synchronized Optional<T> ifCreated() {
    return Optional.ofNullable(value);
  }
}
