package io.quorate.server.zookeeper;

import io.quorate.data.internal.ErrorCode;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.RequestCodec;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request of the client.
 *
 * @param bytes size of the frame
 * @param code null if the operation is unknown
 * @param body null if the request is invalid
 * @param error the reason why the body is null; otherwise 0
 */
record Request(
    int xid, int bytes, @Nullable OpCode code, @Nullable ZooKeeperRequest body, int error) {
  /** Decodes a frame. An invalid one gives a request with an error and no body. */
  static Request read(ByteBuffer body) {
    int bytes = body.remaining();
    int xid = body.getInt();
    OpCode code = OpCode.ofNumber(body.getInt());
    if (code == null || code == OpCode.DELETE_CONTAINER || code == OpCode.CREATE_SESSION) {
      return new Request(xid, bytes, null, null, ErrorCode.UNIMPLEMENTED.wireNumber());
    }
    try {
      return new Request(xid, bytes, code, RequestCodec.decode(code, body), 0);
    } catch (IllegalArgumentException e) {
      return new Request(xid, bytes, code, null, ErrorCode.MALFORMED.wireNumber());
    }
  }

  /** Returns the request for one of so many messages, which share its size. */
  Request partOf(int messages) {
    return new Request(xid, bytes / Math.max(1, messages), code, body, error);
  }
}
