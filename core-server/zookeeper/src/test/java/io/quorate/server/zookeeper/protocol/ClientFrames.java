package io.quorate.server.zookeeper.protocol;

import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes requests and decodes replies, as a ZooKeeper client does. */
public final class ClientFrames {
  private static final int NO_ERROR_YET = -1;
  private static final int FAILED_OPERATION = -1;

  private ClientFrames() {}

  /** Returns the first frame of a connection. */
  public static byte[] encode(Handshake.Hello hello) {
    RecordWriter out = new RecordWriter().int32(0).int64(hello.lastZxid());
    out.int32(hello.timeoutMillis()).int64(hello.sessionId()).buffer(hello.password());
    Boolean readOnly = hello.readOnly();
    return readOnly == null ? out.frame() : out.bool(readOnly).frame();
  }

  /** Reads the first frame of a server, without its length. */
  public static Handshake.Welcome readWelcome(ByteBuffer body) {
    RecordReader in = new RecordReader(body);
    in.int32();
    int timeoutMillis = in.int32();
    long sessionId = in.int64();
    byte[] password = in.buffer();
    Boolean readOnly = in.hasMore() ? in.bool() : null;
    return new Handshake.Welcome(
        timeoutMillis, sessionId, password == null ? new byte[0] : password, readOnly);
  }

  /** Returns the frame of a request. */
  public static byte[] encode(int xid, ZooKeeperRequest request) {
    RecordWriter out = new RecordWriter().int32(xid).int32(request.code().number());
    write(out, request);
    return out.frame();
  }

  private static void write(RecordWriter out, ZooKeeperRequest request) {
    if (request instanceof ZooKeeperRequest.Create r) {
      out.string(r.path()).buffer(r.data()).acl(r.acl()).int32(r.flags());
      if (r.code() == OpCode.CREATE_TTL) {
        out.int64(r.ttlMillis());
      }
    } else if (request instanceof ZooKeeperRequest.Delete r) {
      out.string(r.path()).int32(r.version());
    } else if (request instanceof ZooKeeperRequest.Read r) {
      out.string(r.path());
      switch (r.code()) {
        case EXISTS, GET_DATA, GET_CHILDREN, GET_CHILDREN2 -> out.bool(r.watch());
        default -> {
          // These requests have only a path.
        }
      }
    } else if (request instanceof ZooKeeperRequest.SetData r) {
      out.string(r.path()).buffer(r.data()).int32(r.version());
    } else if (request instanceof ZooKeeperRequest.SetAcl r) {
      out.string(r.path()).acl(r.acl()).int32(r.version());
    } else if (request instanceof ZooKeeperRequest.Check r) {
      out.string(r.path()).int32(r.version());
    } else if (request instanceof ZooKeeperRequest.Multi r) {
      operations(out, r.ops());
    } else if (request instanceof ZooKeeperRequest.MultiRead r) {
      operations(out, r.ops());
    } else {
      writeRare(out, request);
    }
  }

  private static void writeRare(RecordWriter out, ZooKeeperRequest request) {
    if (request instanceof ZooKeeperRequest.Reconfig r) {
      out.string(r.joining()).string(r.leaving()).string(r.members()).int64(r.configVersion());
    } else if (request instanceof ZooKeeperRequest.Watches r) {
      out.string(r.path()).int32(r.type());
    } else if (request instanceof ZooKeeperRequest.Auth r) {
      out.int32(0).string(r.scheme()).buffer(r.credential());
    } else if (request instanceof ZooKeeperRequest.SetWatches r) {
      out.int64(r.sinceZxid()).strings(r.data()).strings(r.exist()).strings(r.child());
      if (r.code() == OpCode.SET_WATCHES2) {
        out.strings(r.persistent()).strings(r.recursive());
      }
    } else if (request instanceof ZooKeeperRequest.Sasl r) {
      out.buffer(r.token());
    } else if (request instanceof ZooKeeperRequest.AddWatch r) {
      out.string(r.path()).int32(r.mode());
    }
  }

  private static void operations(RecordWriter out, List<ZooKeeperRequest> operations) {
    for (ZooKeeperRequest operation : operations) {
      out.int32(operation.code().number()).bool(false).int32(NO_ERROR_YET);
      write(out, operation);
    }
    out.int32(-1).bool(true).int32(-1);
  }

  /** Reads the header of a reply. Its body follows unless it has an error. */
  public static ReplyCodec.Header readHeader(ByteBuffer frame) {
    RecordReader in = new RecordReader(frame);
    return new ReplyCodec.Header(in.int32(), in.int64(), in.int32());
  }

  /**
   * Reads the body of a reply without an error.
   *
   * @param code the operation of the request
   */
  public static ZooKeeperReply readBody(OpCode code, ByteBuffer body) {
    RecordReader in = new RecordReader(body);
    return switch (code) {
      case CREATE, SYNC -> new ZooKeeperReply.PathOnly(in.string());
      case CREATE2, CREATE_CONTAINER, CREATE_TTL ->
          new ZooKeeperReply.Created(in.string(), stat(in));
      case EXISTS, SET_DATA, SET_ACL -> new ZooKeeperReply.StatOnly(stat(in));
      case GET_DATA, RECONFIG -> new ZooKeeperReply.Data(in.buffer(), stat(in));
      case GET_ACL -> new ZooKeeperReply.AclAndStat(in.acl(), stat(in));
      case GET_CHILDREN, GET_EPHEMERALS -> new ZooKeeperReply.Names(in.strings());
      case GET_CHILDREN2 -> new ZooKeeperReply.NamesAndStat(in.strings(), stat(in));
      case GET_ALL_CHILDREN_NUMBER, ADD_WATCH -> new ZooKeeperReply.Count(in.int32());
      case WHO_AM_I ->
          new ZooKeeperReply.Users(in.list(() -> new Identity(in.string(), in.string())));
      case SASL -> new ZooKeeperReply.Token(in.buffer());
      case MULTI, MULTI_READ -> new ZooKeeperReply.Results(results(in));
      default -> ZooKeeperReply.EMPTY;
    };
  }

  private static List<ZooKeeperReply.Result> results(RecordReader in) {
    List<ZooKeeperReply.Result> results = new ArrayList<>();
    while (true) {
      int number = in.int32();
      boolean done = in.bool();
      int error = in.int32();
      if (done) {
        return results;
      }
      if (number == FAILED_OPERATION) {
        in.int32(); // the error again
        results.add(ZooKeeperReply.Result.ofError(error));
        continue;
      }
      OpCode code = OpCode.ofNumber(number);
      if (code == null) {
        throw new IllegalArgumentException(
            "expected a known operation in a multi, found " + number);
      }
      results.add(new ZooKeeperReply.Result(code, 0, readBody(code, in.rest())));
    }
  }

  private static ZnodeStat stat(RecordReader in) {
    long czxid = in.int64();
    long mzxid = in.int64();
    long ctimeMillis = in.int64();
    long mtimeMillis = in.int64();
    int version = in.int32();
    int cversion = in.int32();
    int aversion = in.int32();
    long ephemeralOwner = in.int64();
    int dataLength = in.int32();
    int numChildren = in.int32();
    return new ZnodeStat(
        czxid,
        mzxid,
        in.int64(),
        ctimeMillis,
        mtimeMillis,
        version,
        cversion,
        aversion,
        ephemeralOwner,
        dataLength,
        numChildren,
        0);
  }
}
