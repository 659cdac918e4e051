/**
 * The state of readers and rollouts, in the form that the HTTP API and the command line write as
 * JSON.
 */
@NullMarked
package io.quorate.recipes.internal.status;

import org.jspecify.annotations.NullMarked;
