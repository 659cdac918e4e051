/**
 * Permissions: {@link io.quorate.server.access.Access} checks them, and {@link
 * io.quorate.server.access.AclRules} decides which access control lists a client may set.
 */
@NullMarked
package io.quorate.server.access;

import org.jspecify.annotations.NullMarked;
