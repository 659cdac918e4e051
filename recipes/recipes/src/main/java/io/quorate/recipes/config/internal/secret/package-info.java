/** The encrypted values of configuration. */
@NullMarked
package io.quorate.recipes.config.internal.secret;

import org.jspecify.annotations.NullMarked;
