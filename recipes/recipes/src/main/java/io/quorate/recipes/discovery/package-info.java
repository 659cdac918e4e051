/**
 * Service discovery, which lets callers find the running instances of a service. Each instance
 * starts a {@link io.quorate.recipes.discovery.Registration}, and each caller a {@link
 * io.quorate.recipes.discovery.Discovery}.
 *
 * <p>An instance stays registered until it is closed, and registers again after a lost session.
 * Only one registration at a time can use an id. A disconnected caller keeps using the instances
 * that it knows.
 */
@NullMarked
package io.quorate.recipes.discovery;

import org.jspecify.annotations.NullMarked;
