package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.RequestCodec;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Requests that no library sends: truncated, too long, or with lengths and numbers out of range.
 */
final class OddFrames {
  private static final int XID = 5;
  private static final int BODY_FROM = Integer.BYTES + RequestCodec.HEADER_BYTES;
  private static final int CUT_STEP = Boolean.getBoolean("quorate.long") ? 1 : 3;
  private static final int[] ODD_NUMBERS = {-1, -2, 0, 7, Integer.MAX_VALUE};
  private static final byte[] DATA = {1, 2, 3};

  /**
   * One frame.
   *
   * @param code of the operation whose answer is expected, if any
   */
  record OddFrame(OpCode code, byte[] frame, String what) {
    @Override
    public String toString() {
      return code + " " + what + " " + HexFormat.of().formatHex(frame);
    }
  }

  private OddFrames() {}

  /** Returns a valid request of every kind for an existing znode. */
  private static List<ZooKeeperRequest> valid(String path) {
    List<Acl> acl = List.of(new Acl(Acl.ALL, Identity.ANYONE), new Acl(1, Identity.ANYONE));
    List<String> paths = List.of(path);
    String fresh = path + "/f";
    List<ZooKeeperRequest> requests = new ArrayList<>();
    for (OpCode code : List.of(OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER)) {
      requests.add(new ZooKeeperRequest.Create(code, fresh, DATA, acl, 2, 0));
    }
    requests.add(new ZooKeeperRequest.Create(OpCode.CREATE_TTL, fresh, DATA, acl, 6, 3_600_000));
    requests.add(new ZooKeeperRequest.Delete(fresh, -1));
    requests.add(new ZooKeeperRequest.Read(OpCode.EXISTS, path, true));
    requests.add(new ZooKeeperRequest.Read(OpCode.GET_DATA, path, true));
    requests.add(new ZooKeeperRequest.SetData(path, DATA, -1));
    requests.add(new ZooKeeperRequest.Read(OpCode.GET_ACL, path, false));
    requests.add(new ZooKeeperRequest.SetAcl(path, acl, -1));
    requests.add(new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, path, true));
    requests.add(new ZooKeeperRequest.Read(OpCode.GET_CHILDREN2, path, true));
    requests.add(new ZooKeeperRequest.Read(OpCode.SYNC, path, false));
    requests.add(new ZooKeeperRequest.Reconfig("", "1", "", -1));
    requests.add(new ZooKeeperRequest.AddWatch(path, 0));
    requests.add(new ZooKeeperRequest.Watches(path, 3, false));
    requests.add(new ZooKeeperRequest.Watches(path, 3, true));
    requests.add(new ZooKeeperRequest.Read(OpCode.GET_EPHEMERALS, path, false));
    requests.add(new ZooKeeperRequest.Read(OpCode.GET_ALL_CHILDREN_NUMBER, path, false));
    requests.add(new ZooKeeperRequest.Auth("digest", "a:b".getBytes(UTF_8)));
    requests.add(new ZooKeeperRequest.Plain(OpCode.WHO_AM_I));
    requests.add(
        new ZooKeeperRequest.SetWatches(
            OpCode.SET_WATCHES, 1L << 40, paths, List.of(fresh), paths, List.of(), List.of()));
    requests.add(
        new ZooKeeperRequest.SetWatches(
            OpCode.SET_WATCHES2, 1L << 40, paths, List.of(), List.of(), paths, paths));
    requests.add(
        new ZooKeeperRequest.Multi(
            List.of(
                new ZooKeeperRequest.Create(OpCode.CREATE, fresh, DATA, acl, 2, 0),
                new ZooKeeperRequest.Check(path, -1),
                new ZooKeeperRequest.SetData(path, DATA, -1))));
    requests.add(
        new ZooKeeperRequest.MultiRead(
            List.of(
                new ZooKeeperRequest.Read(OpCode.GET_DATA, path, false),
                new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, path, false))));
    return requests;
  }

  /**
   * @param path the path of an existing znode
   */
  static List<OddFrame> about(String path) {
    List<OddFrame> frames = new ArrayList<>(withOddHeaders(path));
    for (ZooKeeperRequest request : valid(path)) {
      byte[] whole = ClientFrames.encode(XID, request);
      OpCode code = request.code();
      frames.add(new OddFrame(code, whole, "as it should be"));
      frames.add(new OddFrame(code, resized(whole, whole.length + 5), "with more at its end"));
      for (int length = BODY_FROM; length < whole.length; length += CUT_STEP) {
        frames.add(new OddFrame(code, resized(whole, length), "cut"));
      }
      for (int at = BODY_FROM; at + Integer.BYTES <= whole.length; at++) {
        for (int odd : ODD_NUMBERS) {
          if (isNumber(whole, at) && !isIntended(request, at, odd)) {
            frames.add(new OddFrame(code, with(whole, at, odd), "with " + odd + " at " + at));
          }
        }
      }
    }
    return frames;
  }

  /** Replaces a number. A length of -1 means null, so the counted bytes are removed too. */
  private static byte[] with(byte[] frame, int at, int odd) {
    ByteBuffer whole = ByteBuffer.wrap(frame);
    int end = at + Integer.BYTES;
    int after = end + (odd == -1 ? Math.max(0, whole.getInt(at)) : 0);
    if (after > frame.length) {
      after = end;
    }
    byte[] changed = Arrays.copyOf(frame, frame.length - after + end);
    System.arraycopy(frame, after, changed, end, frame.length - after);
    ByteBuffer.wrap(changed).putInt(at, odd).putInt(0, changed.length - Integer.BYTES);
    return changed;
  }

  /**
   * Whether this offset holds a length, a count or another small number, other than ACL
   * permissions.
   */
  private static boolean isNumber(byte[] frame, int at) {
    int number = ByteBuffer.wrap(frame).getInt(at);
    boolean permissions = at + 9 <= frame.length && new String(frame, at + 8, 1, UTF_8).equals("w");
    return number >= -1 && number < frame.length && !permissions;
  }

  /**
   * Whether Quorate differs on purpose: for a watch on an invalid path, a digest without a
   * password, or a path below the empty path.
   */
  private static boolean isIntended(ZooKeeperRequest request, int at, int odd) {
    return switch (request.code()) {
      case ADD_WATCH -> at == BODY_FROM;
      case AUTH, GET_ALL_CHILDREN_NUMBER -> odd == 0;
      default -> false;
    };
  }

  /** Returns frames with unknown operation codes and with reserved request numbers. */
  private static List<OddFrame> withOddHeaders(String path) {
    byte[] exists = ClientFrames.encode(XID, new ZooKeeperRequest.Read(OpCode.EXISTS, path, false));
    List<OddFrame> frames = new ArrayList<>();
    for (int odd : new int[] {-8, -4, 0, Integer.MIN_VALUE, Integer.MAX_VALUE}) {
      frames.add(new OddFrame(OpCode.EXISTS, with(exists, Integer.BYTES, odd), "xid " + odd));
    }
    for (int odd : new int[] {-1, 0, 10, 23, 99, 108, Integer.MIN_VALUE}) {
      frames.add(
          new OddFrame(OpCode.EXISTS, with(exists, 2 * Integer.BYTES, odd), "operation " + odd));
    }
    return frames;
  }

  private static byte[] resized(byte[] frame, int length) {
    byte[] resized = Arrays.copyOf(frame, length);
    ByteBuffer.wrap(resized).putInt(0, length - Integer.BYTES);
    return resized;
  }
}
