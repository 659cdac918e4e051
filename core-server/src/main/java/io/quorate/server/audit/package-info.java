/** The audit log: who did what to which znode, from where, with which result. */
@NullMarked
package io.quorate.server.audit;

import org.jspecify.annotations.NullMarked;
