/** The znodes and the state of a job, which the command line and the console read too. */
@NullMarked
package io.quorate.recipes.job.internal;

import org.jspecify.annotations.NullMarked;
