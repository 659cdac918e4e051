/** Proxies that inject network faults. */
package io.quorate.server.faults;
