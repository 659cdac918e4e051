/**
 * The mechanisms that all recipes share. Applications do not use this package.
 *
 * <p>It has no threads: everything runs on the client's own callback threads.
 *
 * <p>Recipes create their parents as containers. The leader looks for empty containers once a
 * minute, and keeps one that never had a child for five minutes. A recipe that writes a value to a
 * container adds the empty child {@code .kept}, so that the value stays.
 */
@NullMarked
package io.quorate.recipes.internal;

import org.jspecify.annotations.NullMarked;
