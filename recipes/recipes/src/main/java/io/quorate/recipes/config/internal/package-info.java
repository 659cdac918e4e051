/**
 * The parts of configuration that the recipe shares with the starter and the tools. They can change
 * in any release.
 */
@NullMarked
package io.quorate.recipes.config.internal;

import org.jspecify.annotations.NullMarked;
