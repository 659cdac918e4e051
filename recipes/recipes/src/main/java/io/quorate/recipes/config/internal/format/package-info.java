/** The syntax and the layout of configuration values. */
@NullMarked
package io.quorate.recipes.config.internal.format;

import org.jspecify.annotations.NullMarked;
