package io.quorate.server.zookeeper.protocol;

import io.quorate.data.internal.WatchEvent;

/**
 * Encodes replies and notifications.
 *
 * <pre>
 *   length 4 | xid 4 | zxid 8 | error 4 | body, unless there is an error
 * </pre>
 */
public final class ReplyCodec {
  /** The xid of notifications. */
  public static final int NOTIFICATION_XID = -1;

  /** The xid of pings and their replies. */
  public static final int PING_XID = -2;

  /** The state in notifications. Clients create events with other states themselves. */
  private static final int CONNECTED = 3;

  private static final int FAILED_OPERATION = -1;

  private static final int HEADER_BYTES = 16;

  private static final int STAT_BYTES = 68;

  private ReplyCodec() {}

  /** The fields before the body. */
  public record Header(int xid, long zxid, int error) {}

  /** Returns the frame of a reply without a body. */
  public static byte[] encode(Header header) {
    return begin(new RecordWriter(), header).frame();
  }

  /** Returns the frame of a reply. */
  public static byte[] encode(Header header, ZooKeeperReply body) {
    RecordWriter out = begin(new RecordWriter(bytes(body)), header);
    write(out, body);
    return out.frame();
  }

  /**
   * Returns the frame of a notification.
   *
   * @param zxid the zxid of the change; -1 if it is unknown
   */
  public static byte[] encodeEvent(long zxid, WatchEvent.Type type, String path) {
    RecordWriter out = begin(new RecordWriter(), new Header(NOTIFICATION_XID, zxid, 0));
    return out.int32(type.wireNumber()).int32(CONNECTED).string(path).frame();
  }

  private static RecordWriter begin(RecordWriter out, Header header) {
    return out.int32(header.xid()).int64(header.zxid()).int32(header.error());
  }

  /** Estimates the size of a frame. It is exact for data, which can be large. */
  private static int bytes(ZooKeeperReply body) {
    byte[] data = body instanceof ZooKeeperReply.Data read ? read.data() : null;
    return 2 * Integer.BYTES + HEADER_BYTES + STAT_BYTES + (data == null ? 0 : data.length);
  }

  private static void write(RecordWriter out, ZooKeeperReply reply) {
    if (reply instanceof ZooKeeperReply.PathOnly r) {
      out.string(r.path());
    } else if (reply instanceof ZooKeeperReply.Created r) {
      out.string(r.path()).stat(r.stat());
    } else if (reply instanceof ZooKeeperReply.StatOnly r) {
      out.stat(r.stat());
    } else if (reply instanceof ZooKeeperReply.Data r) {
      out.buffer(r.data()).stat(r.stat());
    } else if (reply instanceof ZooKeeperReply.AclAndStat r) {
      out.acl(r.acl()).stat(r.stat());
    } else if (reply instanceof ZooKeeperReply.Names r) {
      out.strings(r.names());
    } else if (reply instanceof ZooKeeperReply.NamesAndStat r) {
      out.strings(r.names()).stat(r.stat());
    } else if (reply instanceof ZooKeeperReply.Count r) {
      out.int32(r.count());
    } else if (reply instanceof ZooKeeperReply.Users r) {
      out.list(r.users(), out::identity);
    } else if (reply instanceof ZooKeeperReply.Token r) {
      out.buffer(r.token());
    } else if (reply instanceof ZooKeeperReply.Results r) {
      r.results().forEach(result -> write(out, result));
      out.int32(-1).bool(true).int32(-1);
    }
  }

  private static void write(RecordWriter out, ZooKeeperReply.Result result) {
    OpCode code = result.code();
    if (code == null) {
      out.int32(FAILED_OPERATION).bool(false).int32(result.error()).int32(result.error());
      return;
    }
    // A client expects a stat after the path only for this number.
    int number = (result.body() instanceof ZooKeeperReply.Created ? OpCode.CREATE2 : code).number();
    out.int32(number).bool(false).int32(0);
    write(out, result.body());
  }
}
