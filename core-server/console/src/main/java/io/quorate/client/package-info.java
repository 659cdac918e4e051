/** The part of the console that needs access to the internals of the client. */
@NullMarked
package io.quorate.client;

import org.jspecify.annotations.NullMarked;
