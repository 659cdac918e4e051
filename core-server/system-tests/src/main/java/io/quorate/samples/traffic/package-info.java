/** Runs real Spring applications under faults, and counts their failed calls and bad values. */
@NullMarked
package io.quorate.samples.traffic;

import org.jspecify.annotations.NullMarked;
