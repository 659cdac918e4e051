/** The entry to Quorate for applications: {@link io.quorate.Quorate}. */
@NullMarked
package io.quorate;

import org.jspecify.annotations.NullMarked;
