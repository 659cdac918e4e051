/**
 * The configuration import {@code spring.config.import=quorate:}, and changes while the application
 * runs.
 *
 * <p>{@code ImportLocation} notes the import, and {@code InitialLoad} reads the values before the
 * beans are created. {@code Reloader} then tries each change on new objects before it applies it.
 */
@NullMarked
package io.quorate.spring.config;

import org.jspecify.annotations.NullMarked;
