package io.quorate.server.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ExampleMessages;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Fuzzes the messages of the native protocol in both directions. A message that decodes must keep
 * its meaning when it is encoded again.
 */
public final class NativeMessageTarget implements FuzzTarget {
  /** Decodes and encodes again. */
  private interface Codec {
    byte[] again(ByteBuffer body) throws ProtocolException;
  }

  private final List<byte[]> valid;
  private final Codec codec;

  private NativeMessageTarget(List<byte[]> valid, Codec codec) {

    this.valid = valid;
    this.codec = codec;
  }

  /** Fuzzes the messages that a server reads. */
  public static NativeMessageTarget ofClients() {
    return new NativeMessageTarget(
        ExampleMessages.ofClients().map(NativeCodec::encode).toList(),
        body -> NativeCodec.encode(NativeCodec.decodeClient(body)));
  }

  /** Fuzzes the messages that a client reads. */
  public static NativeMessageTarget ofServers() {
    return new NativeMessageTarget(
        ExampleMessages.ofServers().map(NativeCodec::encode).toList(),
        body -> NativeCodec.encode(NativeCodec.decodeServer(body)));
  }

  @Override
  public List<byte[]> seeds() {
    return valid;
  }

  @Override
  public boolean run(FuzzInput input) throws ProtocolException {
    byte[] once;
    try {
      once = codec.again(ByteBuffer.wrap(input.rest()));
    } catch (ProtocolException e) {
      return false;
    }
    assertThat(codec.again(ByteBuffer.wrap(once))).isEqualTo(once);
    return true;
  }
}
