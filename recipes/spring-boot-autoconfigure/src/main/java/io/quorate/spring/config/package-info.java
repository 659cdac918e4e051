/**
 * The configuration import {@code spring.config.import=quorate:}, and changes while the application
 * runs.
 *
 * <p>{@code ImportResolver} gives Spring Boot the documents of one {@code Snapshot}. {@code
 * Loading} repeats Spring Boot's loading, to find all imports at the start and for each change.
 * {@code Check} binds and validates each change on new objects. {@code LiveEnvironment} then
 * changes the environment, {@code Live} and the log levels. It replaces no bean.
 */
@NullMarked
package io.quorate.spring.config;

import org.jspecify.annotations.NullMarked;
