/**
 * The znodes of a queue, as the recipe and the tools read them. These classes can change in any
 * release.
 */
@NullMarked
package io.quorate.recipes.queue.internal;

import org.jspecify.annotations.NullMarked;
