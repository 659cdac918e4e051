/** The attempts of jobs and queue items: their backoff, timeout, failure and repetition by hand. */
@NullMarked
package io.quorate.recipes.internal.attempts;

import org.jspecify.annotations.NullMarked;
