/** The znodes of a partitioner, which the command line and the console read too. */
@NullMarked
package io.quorate.recipes.group.internal;

import org.jspecify.annotations.NullMarked;
