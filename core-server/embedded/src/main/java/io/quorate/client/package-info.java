/**
 * The classes of the test kit that need access to the internals of the client: a clock that can
 * skip time, and a pause of the client.
 */
@NullMarked
package io.quorate.client;

import org.jspecify.annotations.NullMarked;
