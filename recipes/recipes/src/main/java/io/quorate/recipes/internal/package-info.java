/** The options and the meters of all recipes. Each package below has one shared mechanism. */
@NullMarked
package io.quorate.recipes.internal;

import org.jspecify.annotations.NullMarked;
