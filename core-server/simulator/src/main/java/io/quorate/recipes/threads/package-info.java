/**
 * Runs the real client and recipes on several threads, whose schedule Fray controls.
 *
 * <p>Each public method of a class {@code *Races} is one race. It builds a {@code Stage}, lets a
 * few threads collide, and checks the outcome. Fray repeats it with other schedules, and also
 * reports deadlocks. {@code RacesMain} runs them: {@code samples/bin/dev races}.
 */
@NullMarked
package io.quorate.recipes.threads;

import org.jspecify.annotations.NullMarked;
