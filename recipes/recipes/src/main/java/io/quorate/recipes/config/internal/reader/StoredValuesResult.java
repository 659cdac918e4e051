package io.quorate.recipes.config.internal.reader;

import io.quorate.recipes.config.internal.protocol.Verdict;

/**
 * The result of applying stored values.
 *
 * @param changed the path of their last change, or empty
 */
record StoredValuesResult(long generation, Verdict verdict, Values values, String changed) {}
