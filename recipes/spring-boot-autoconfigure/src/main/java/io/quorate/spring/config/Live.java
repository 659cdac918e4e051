package io.quorate.spring.config;

import java.util.function.Supplier;

/**
 * The current values of a {@code @ConfigurationProperties} bean. Inject {@code Live<Limits>}
 * instead of {@code Limits}. Thread-safe.
 *
 * @param <T> a record or a class with {@code @ConfigurationProperties}
 */
@FunctionalInterface
public interface Live<T> extends Supplier<T> {
  /**
   * Returns the last valid values. They belong together, and a later change does not modify the
   * returned object. Never waits.
   */
  @Override
  T get();
}
