/**
 * Runs the four jobs for hours, and checks that servers and clients use no more resources over
 * time.
 */
@NullMarked
package io.quorate.recipes.soak;

import org.jspecify.annotations.NullMarked;
