/**
 * The messages between a client and a server, as plain values without their encoding.
 *
 * <p>Starting points: {@link io.quorate.protocol.message.ClientMessage}, {@link
 * io.quorate.protocol.message.ServerMessage}.
 */
@NullMarked
package io.quorate.protocol.message;

import org.jspecify.annotations.NullMarked;
