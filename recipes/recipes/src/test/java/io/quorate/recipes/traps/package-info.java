/**
 * One contract with the traps that every recipe must avoid, and its implementation for each recipe.
 */
@NullMarked
package io.quorate.recipes.traps;

import org.jspecify.annotations.NullMarked;
