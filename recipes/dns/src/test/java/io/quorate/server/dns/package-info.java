/** Tests of DNS, with real servers and sockets. */
@NullMarked
package io.quorate.server.dns;

import org.jspecify.annotations.NullMarked;
