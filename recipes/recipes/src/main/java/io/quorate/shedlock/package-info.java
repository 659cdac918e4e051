/** Runs ShedLock's jobs under Quorate's locks. Add {@code shedlock-core} to use this package. */
@NullMarked
package io.quorate.shedlock;

import org.jspecify.annotations.NullMarked;
