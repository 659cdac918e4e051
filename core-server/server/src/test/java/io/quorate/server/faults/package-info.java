/** Connections that fail as networks do. */
package io.quorate.server.faults;
