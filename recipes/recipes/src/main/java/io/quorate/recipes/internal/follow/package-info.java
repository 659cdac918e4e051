/** Keeps a subtree in memory for a recipe, and tells the listeners of that recipe. */
@NullMarked
package io.quorate.recipes.internal.follow;

import org.jspecify.annotations.NullMarked;
