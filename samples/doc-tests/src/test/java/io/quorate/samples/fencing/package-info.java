/**
 * The examples of {@code docs/recipes/fencing-stores.md}, and their tests with real stores: an
 * earlier owner of a lock wakes up at the worst moment.
 */
@NullMarked
package io.quorate.samples.fencing;

import org.jspecify.annotations.NullMarked;
