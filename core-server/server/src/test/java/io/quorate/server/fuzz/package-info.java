/**
 * Feeds corrupted input to all decoders of files, peer messages and client messages. Each {@link
 * io.quorate.server.fuzz.FuzzTarget} is in the package of the code that it tests.
 *
 * <p>Start with {@link io.quorate.server.fuzz.Fuzzer} and {@link io.quorate.server.fuzz.Damage}.
 */
@NullMarked
package io.quorate.server.fuzz;

import org.jspecify.annotations.NullMarked;
