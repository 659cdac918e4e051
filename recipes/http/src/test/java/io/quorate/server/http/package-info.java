/** Tests of the HTTP API, with real servers and sockets. */
@NullMarked
package io.quorate.server.http;

import org.jspecify.annotations.NullMarked;
