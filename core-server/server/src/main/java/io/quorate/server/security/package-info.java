/** Certificates of the ports, and logins. Their slow steps run on threads of their own. */
@NullMarked
package io.quorate.server.security;

import org.jspecify.annotations.NullMarked;
