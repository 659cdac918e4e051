/**
 * Scheduled jobs, which one of several processes runs at each planned time. Each process starts a
 * {@link io.quorate.recipes.job.RecurringJob}.
 */
@NullMarked
package io.quorate.recipes.job;

import org.jspecify.annotations.NullMarked;
