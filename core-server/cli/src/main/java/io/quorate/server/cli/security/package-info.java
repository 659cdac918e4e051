/** The commands init, certificate, user, whoami and tenant. */
@NullMarked
package io.quorate.server.cli.security;

import org.jspecify.annotations.NullMarked;
