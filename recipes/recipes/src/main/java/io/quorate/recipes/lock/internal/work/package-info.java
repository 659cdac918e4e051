/**
 * The application's work under a grant. The lock algorithm does not depend on this package.
 *
 * <ul>
 *   <li>{@code GrantScope} lets nested calls share a grant, and interrupts them when it is lost.
 *   <li>{@code ThreadScopes} has the scopes of each thread, which makes locks reentrant.
 *   <li>{@code Claimant} makes a grant of the claim of a job or of a partitioner.
 *   <li>{@code Tenure} delays the release of a background recipe until its listeners have stopped.
 *   <li>{@code RunningWork} keeps a closing client open until all this work has ended.
 * </ul>
 */
@NullMarked
package io.quorate.recipes.lock.internal.work;

import org.jspecify.annotations.NullMarked;
