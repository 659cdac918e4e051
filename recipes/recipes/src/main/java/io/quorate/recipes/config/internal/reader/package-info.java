/** The side of a process that follows configuration. {@code ReaderMachine} decides. */
@NullMarked
package io.quorate.recipes.config.internal.reader;

import org.jspecify.annotations.NullMarked;
