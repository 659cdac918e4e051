/**
 * The recipes under torture: three servers and many clients as processes, all seven jobs at once,
 * killed, stopped and cut off by a plan from a seed, and judged afterwards by what all of them
 * noted.
 *
 * <p>Starting points: {@link io.quorate.recipes.torture.Torture} runs it, {@link
 * io.quorate.recipes.torture.ClientProcess} is one process of clients.
 */
@NullMarked
package io.quorate.recipes.torture;

import org.jspecify.annotations.NullMarked;
