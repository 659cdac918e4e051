/** Counts the failed calls between Spring applications under faults, with Quorate and Eureka. */
@NullMarked
package io.quorate.samples.traffic;

import org.jspecify.annotations.NullMarked;
