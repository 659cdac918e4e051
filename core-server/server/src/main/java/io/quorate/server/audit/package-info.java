/**
 * Who did what to which znode: the journal in memory, and the audit log that is written from it.
 *
 * <p>Starting point: {@link io.quorate.server.audit.JournalRecorder}.
 */
@NullMarked
package io.quorate.server.audit;

import org.jspecify.annotations.NullMarked;
