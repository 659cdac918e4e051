/** Starts PostgreSQL. The shop sample also compiles this package, so it must use only the JDK. */
@NullMarked
package io.quorate.recipes.postgres;

import org.jspecify.annotations.NullMarked;
