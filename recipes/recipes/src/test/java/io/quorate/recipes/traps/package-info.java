/** The traps that every recipe has to stand, as one contract, and a network that misbehaves. */
@NullMarked
package io.quorate.recipes.traps;

import org.jspecify.annotations.NullMarked;
