package io.quorate.server.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.replication.Message;
import java.util.List;

/** Fuzzes the messages between servers. A message that decodes must encode to the same bytes. */
public final class PeerMessageTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    return PeerMessageCodecTest.messages().stream().map(PeerMessageCodec::encode).toList();
  }

  @Override
  public boolean run(FuzzInput input) {
    byte[] bytes = input.rest();
    Message message;
    try {
      message = PeerMessageCodec.decode(bytes);
    } catch (IllegalArgumentException e) {
      return false;
    }
    assertThat(PeerMessageCodec.encode(message)).isEqualTo(bytes);
    return true;
  }
}
