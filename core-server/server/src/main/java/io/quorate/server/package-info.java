/**
 * Builds a server from its parts, and closes them in reverse order. This is the only package of the
 * module that names implementations.
 *
 * <p>Starting point: {@link io.quorate.server.QuorateServer}.
 */
@NullMarked
package io.quorate.server;

import org.jspecify.annotations.NullMarked;
