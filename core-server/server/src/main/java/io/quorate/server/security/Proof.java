package io.quorate.server.security;

import io.quorate.data.Identity;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An identity that the other side of a connection has proved. The connection ends with the proof.
 *
 * @param lapse returns why the proof is no longer valid, or null while it is. It is called often
 *     and on several threads, so it must be fast
 */
public record Proof(Identity identity, Supplier<@Nullable String> lapse) {}
