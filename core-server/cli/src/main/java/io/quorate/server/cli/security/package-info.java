/** The commands init, certificate, user, whoami, tenant and quota. */
@NullMarked
package io.quorate.server.cli.security;

import org.jspecify.annotations.NullMarked;
