package io.quorate.spring.config;

import java.util.Set;

/**
 * The event that a change of the central configuration is in effect. A process that a rollout has
 * chosen also gets it when it takes the candidate, and when it returns to the stored values. A
 * listener that throws ends a stage. It does not undo a stored change.
 *
 * @param keys the names of the properties that were added, changed or deleted
 */
public record ConfigurationChanged(Set<String> keys) {}
