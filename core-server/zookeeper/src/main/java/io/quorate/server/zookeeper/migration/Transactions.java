package io.quorate.server.zookeeper.migration;

import io.quorate.data.Acl;
import io.quorate.server.config.ServerList;
import io.quorate.server.zookeeper.protocol.OpCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the transactions of ZooKeeper's log to a tree.
 *
 * <pre>
 *   session 8 | cxid 4 | zxid 8 | time 8 | type 4 | body | digest, since 3.6
 * </pre>
 */
final class Transactions {
  private static final int ERROR = -1;

  private final SourceTree tree;

  Transactions(SourceTree tree) {
    this.tree = tree;
  }

  /** The fields before each body. */
  private record Header(long session, long zxid, long timeMillis, int type) {
    static Header read(RecordInput in) throws IOException, DamageException {
      long session = in.int64();
      in.int32();
      return new Header(session, in.int64(), in.int64(), in.int32());
    }
  }

  /** Returns the zxid of a record. */
  static long zxid(byte[] record) throws IOException, DamageException {
    return Header.read(input(record)).zxid();
  }

  private static RecordInput input(byte[] record) {
    return new RecordInput(new ByteArrayInputStream(record));
  }

  /**
   * Applies a record.
   *
   * @param before the digest of the tree before the record; null if it is unknown
   * @return the digest of the tree after the record; null if it is unknown
   */
  @Nullable SourceDigest apply(byte[] record, @Nullable SourceDigest before)
      throws IOException, DamageException {
    RecordInput in = input(record);
    Header header = Header.read(in);
    if (header.type() == ERROR) {
      return before; // a failed request changes nothing, and has no digest
    }
    apply(header, header.type(), in);
    return hasOnlyDigestLeft(in) ? SourceDigest.read(header.zxid(), in) : null;
  }

  private void apply(Header header, int type, RecordInput in) throws IOException, DamageException {
    OpCode code = OpCode.ofNumber(type);
    if (code == null) {
      throw unknown(type, in);
    }
    switch (code) {
      case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL -> create(header, code, in);
      case DELETE, DELETE_CONTAINER -> tree.delete(in.childPath(), header.zxid());
      case SET_DATA, RECONFIG -> setData(header, in);
      case SET_ACL -> setAcl(in);
      case CREATE_SESSION -> tree.openSession(header.session(), in.int32());
      case CLOSE_SESSION -> closeSession(header, in);
      case MULTI -> multi(header, in);
      case CHECK -> {
        // It does not change the tree.
      }
      default -> throw unknown(type, in);
    }
  }

  private static DamageException unknown(int type, RecordInput in) {
    return new DamageException(in.offset(), "expected a known type of transaction, found %d", type);
  }

  private void create(Header header, OpCode type, RecordInput in)
      throws IOException, DamageException {
    String path = in.childPath();
    SourceZnode znode = new SourceZnode();
    znode.data = in.buffer();
    znode.acl = in.acl();
    if (type == OpCode.CREATE_CONTAINER) {
      znode.owner = SourceZnode.CONTAINER;
    } else if (type != OpCode.CREATE_TTL) {
      znode.owner = in.bytes(1)[0] == 0 ? 0 : header.session();
    }
    int creationsOfParent = in.peek(1).hasRemaining() ? in.int32() : -1;
    if (type == OpCode.CREATE_TTL) {
      znode.owner = SourceZnode.ownerOfTtl(in.int64());
    }
    znode.czxid = header.zxid();
    znode.mzxid = header.zxid();
    znode.pzxid = header.zxid();
    znode.ctimeMillis = header.timeMillis();
    znode.mtimeMillis = header.timeMillis();
    tree.create(path, znode, creationsOfParent);
  }

  /**
   * Since 3.6, the body lists the deleted znodes, unless {@code closeSessionTxn.enabled} is false.
   * The list is needed if the snapshot already lacks a znode, but has the older stat of its parent.
   */
  private void closeSession(Header header, RecordInput in) throws IOException, DamageException {
    if (in.peek(1).hasRemaining() && !hasOnlyDigestLeft(in)) {
      int count = in.count();
      for (int i = 0; i < count; i++) {
        tree.delete(in.childPath(), header.zxid());
      }
    }
    tree.endSession(header.session(), header.zxid());
  }

  /** A list cannot look like a digest, because two paths need more bytes. */
  private static boolean hasOnlyDigestLeft(RecordInput in) throws IOException {
    ByteBuffer rest = in.peek(SourceDigest.BYTES + 1);
    return rest.remaining() == SourceDigest.BYTES && rest.getInt() == SourceDigest.VERSION;
  }

  private void setData(Header header, RecordInput in) throws IOException, DamageException {
    String path = in.string();
    byte[] data = in.buffer();
    int version = in.int32();
    SourceZnode znode = path.equals(ServerList.PATH) ? tree.builtIn(path) : tree.get(path);
    if (znode != null) {
      znode.data = data;
      znode.version = version;
      znode.mzxid = header.zxid();
      znode.mtimeMillis = header.timeMillis();
    }
  }

  private void setAcl(RecordInput in) throws IOException, DamageException {
    SourceZnode znode = tree.get(in.string());
    List<Acl> acl = in.acl();
    int aversion = in.int32();
    if (znode != null) {
      znode.acl = acl;
      znode.aversion = aversion;
    }
  }

  /** Applies a multi, unless one of its operations has failed. The log also contains these. */
  private void multi(Header header, RecordInput in) throws IOException, DamageException {
    record Part(int type, byte[] body) {}
    int count = in.count();
    List<Part> parts = new ArrayList<>();
    boolean failed = false;
    for (int i = 0; i < count; i++) {
      int type = in.int32();
      byte[] body = in.buffer();
      failed |= type == ERROR;
      parts.add(new Part(type, body == null ? new byte[0] : body));
    }
    for (Part part : failed ? List.<Part>of() : parts) {
      apply(header, part.type(), input(part.body()));
    }
  }
}
