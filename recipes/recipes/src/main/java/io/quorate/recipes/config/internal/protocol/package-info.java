/** The znodes and the messages by which the writer of a rollout and its readers talk. */
@NullMarked
package io.quorate.recipes.config.internal.protocol;

import org.jspecify.annotations.NullMarked;
