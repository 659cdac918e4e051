/** The command {@code samples/bin/dev periods}. */
@NullMarked
package io.quorate.spring.periods;

import org.jspecify.annotations.NullMarked;
