package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.internal.protocol.Key;
import java.util.List;
import java.util.Map;

/**
 * What the decisions and the texts of a rollout need to know about its release.
 *
 * @param paths all changed values
 * @param values the short new values by key, with which the writer completes a reader's fault
 */
record ChangedValues(
    List<String> paths, List<String> created, List<String> deleted, Map<Key, String> values) {}
