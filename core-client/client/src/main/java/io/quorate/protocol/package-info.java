/**
 * Converts the messages of the native protocol to bytes and back.
 *
 * <p>The messages are encoded with protobuf. Only this package uses the protobuf classes, which are
 * generated from {@code quorate_native.proto}. All other code uses {@link
 * io.quorate.protocol.message}. The page {@code docs/protocol-native.md} describes the protocol.
 *
 * <p>Starting points: {@link io.quorate.protocol.NativeCodec}, {@link io.quorate.protocol.Framing}.
 */
@NullMarked
package io.quorate.protocol;

import org.jspecify.annotations.NullMarked;
