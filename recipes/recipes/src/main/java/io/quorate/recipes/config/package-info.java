/**
 * Central configuration that running processes follow without a restart. Use {@link
 * io.quorate.recipes.config.Config} for one typed value, and {@link
 * io.quorate.recipes.config.ConfigTree} for several texts that change together.
 *
 * <p>Each process sees the values in the order in which they were written. It may skip some, but
 * never the last one. While the client is disconnected, it keeps the last valid value, and {@code
 * age()} tells how outdated that can be.
 */
@NullMarked
package io.quorate.recipes.config;

import org.jspecify.annotations.NullMarked;
