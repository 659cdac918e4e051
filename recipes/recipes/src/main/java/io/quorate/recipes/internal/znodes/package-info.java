/**
 * Checks paths, and reads and writes znodes in ways that several recipes need.
 *
 * <p>Recipes create their parents as containers. The leader looks for empty containers once a
 * minute, and keeps one that never had a child for five minutes. A recipe that writes a value to a
 * container adds the empty child {@code .kept}, so that the value stays.
 */
@NullMarked
package io.quorate.recipes.internal.znodes;

import org.jspecify.annotations.NullMarked;
