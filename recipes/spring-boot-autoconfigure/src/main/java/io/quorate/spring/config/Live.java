package io.quorate.spring.config;

import java.util.function.Supplier;

/**
 * The current values of a {@code @ConfigurationProperties} bean. Inject {@code Live<Limits>}
 * instead of {@code Limits}, and call {@link #get} for each use. A rollout counts these values as
 * used. Thread-safe.
 *
 * <p>Each change creates a new object, with the factory method and the init methods of the bean,
 * but without your {@code BeanPostProcessor}s. For a class with setters, even the first object is
 * such a copy, because the refresh of Spring Cloud modifies the bean.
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
