package io.quorate.spring.config;

import java.util.Set;

/**
 * The event that a change of the central configuration is in effect.
 *
 * @param keys the names of the properties that were added, changed or deleted
 */
public record ConfigurationChanged(Set<String> keys) {}
