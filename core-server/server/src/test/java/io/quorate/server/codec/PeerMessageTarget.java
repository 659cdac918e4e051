package io.quorate.server.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.Damage;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.replication.Message;
import java.util.List;

/** Fuzzes the messages between servers. A message that decodes must encode to the same bytes. */
public final class PeerMessageTarget implements FuzzTarget {
  private final List<byte[]> valid =
      PeerMessageCodecTest.messages().stream().map(PeerMessageCodec::encode).toList();

  @Override
  public String name() {
    return "peer-message";
  }

  @Override
  public boolean run(Damage damage) {
    byte[] bytes = damage.of(valid);
    Message message;
    try {
      message = PeerMessageCodec.decode(bytes);
    } catch (IllegalArgumentException e) {
      return false;
    }
    assertThat(PeerMessageCodec.encode(message)).isEqualTo(bytes);
    return true;
  }

  @Override
  public String toString() {
    return name();
  }
}
