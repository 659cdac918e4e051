/** TLS for clients and servers: certificate files, their reloading, and the handshake. Not API. */
@NullMarked
package io.quorate.tls;

import org.jspecify.annotations.NullMarked;
