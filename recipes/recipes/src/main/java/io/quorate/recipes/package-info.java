/**
 * What all recipes have in common: a {@link io.quorate.recipes.Grant} is something that a client
 * holds, and a {@link io.quorate.recipes.Codec} converts values to bytes.
 */
@NullMarked
package io.quorate.recipes;

import org.jspecify.annotations.NullMarked;
