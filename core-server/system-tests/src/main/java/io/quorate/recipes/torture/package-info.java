/**
 * The torture run of the recipes. Three servers and many clients run as processes, with all jobs at
 * once. A seed decides when they are killed, paused and cut off. Checkers then examine the recorded
 * history.
 *
 * <p>Start with {@link io.quorate.recipes.torture.Torture}, which drives the run, and {@link
 * io.quorate.recipes.torture.ClientProcess}, which is one client process. {@link
 * io.quorate.recipes.torture.Rival} runs the programs in other languages.
 */
@NullMarked
package io.quorate.recipes.torture;

import org.jspecify.annotations.NullMarked;
