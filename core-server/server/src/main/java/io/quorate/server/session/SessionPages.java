package io.quorate.server.session;

import io.quorate.server.base.Generations;
import io.quorate.server.base.OrderedPages;
import java.nio.ByteBuffer;

/** Sessions in id order. */
final class SessionPages extends OrderedPages<Session> {
  SessionPages(Generations generations) {
    super(generations);
  }

  /** The key of an id. Ids are zxids and therefore never negative. */
  static byte[] key(long id) {
    return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
  }

  @Override
  protected byte[] keyArray(Session slot) {
    return slot.key;
  }
}
