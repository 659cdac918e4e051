/** A DNS client that the tests of quorate-dns and the system tests share. */
@NullMarked
package io.quorate.server.dns;

import org.jspecify.annotations.NullMarked;
