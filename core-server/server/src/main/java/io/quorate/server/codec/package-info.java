/**
 * Binary formats of log entries, snapshots and messages between servers. For invalid bytes, all
 * decoders throw {@link IllegalArgumentException}.
 *
 * <p>Start with {@link io.quorate.server.codec.CommandCodec}.
 */
@NullMarked
package io.quorate.server.codec;

import org.jspecify.annotations.NullMarked;
