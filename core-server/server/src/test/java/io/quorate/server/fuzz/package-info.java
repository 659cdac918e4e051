/**
 * Damaged bytes for everything that reads what somebody else wrote: files, peers, clients. Each
 * {@link io.quorate.server.fuzz.FuzzTarget} lives beside what it feeds.
 *
 * <p>Starting points: {@link io.quorate.server.fuzz.Fuzzer}, {@link io.quorate.server.fuzz.Damage}.
 */
@NullMarked
package io.quorate.server.fuzz;

import org.jspecify.annotations.NullMarked;
