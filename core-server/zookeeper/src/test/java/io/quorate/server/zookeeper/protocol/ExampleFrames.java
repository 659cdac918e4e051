package io.quorate.server.zookeeper.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import java.util.ArrayList;
import java.util.List;

/** A request of every operation that a client has, with an answer. */
public final class ExampleFrames {
  /** The xid of each request and its answer. */
  public static final int XID = 7;

  private static final byte[] DATA = "data".getBytes(UTF_8);
  private static final List<Acl> ACL =
      List.of(new Acl(Acl.ALL, Identity.ANYONE), new Acl(Acl.READ, new Identity("digest", "a:x")));
  private static final ZnodeStat STAT = new ZnodeStat(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 0);

  /** A request and its answer. */
  public record Example(ZooKeeperRequest request, ZooKeeperReply reply) {
    /** As a client sends it, with its length. */
    public byte[] requestFrame() {
      return ClientFrames.encode(XID, request);
    }

    /** As a server sends it, with its length. */
    public byte[] replyFrame() {
      return ReplyCodec.encode(new ReplyCodec.Header(XID, 0x100000002L, 0), reply);
    }
  }

  private ExampleFrames() {}

  public static List<Example> all() {
    List<Example> all = new ArrayList<>();
    for (OpCode code : OpCode.values()) {
      if (code != OpCode.DELETE_CONTAINER && code != OpCode.CREATE_SESSION) {
        all.add(new Example(request(code), reply(code)));
      }
    }
    return all;
  }

  private static ZooKeeperRequest request(OpCode code) {
    List<String> paths = List.of("/a", "/b");
    return switch (code) {
      case CREATE, CREATE2 -> new ZooKeeperRequest.Create(code, "/a", DATA, ACL, 3, 0);
      case CREATE_CONTAINER -> new ZooKeeperRequest.Create(code, "/a", null, ACL, 4, 0);
      case CREATE_TTL -> new ZooKeeperRequest.Create(code, "/a", DATA, ACL, 5, 60_000);
      case DELETE -> new ZooKeeperRequest.Delete("/a", 1);
      case EXISTS -> new ZooKeeperRequest.Read(OpCode.EXISTS, "/a", true);
      case GET_DATA -> new ZooKeeperRequest.Read(OpCode.GET_DATA, "/a", true);
      case SET_DATA -> new ZooKeeperRequest.SetData("/a", DATA, -1);
      case GET_ACL -> new ZooKeeperRequest.Read(OpCode.GET_ACL, "/a", false);
      case SET_ACL -> new ZooKeeperRequest.SetAcl("/a", ACL, 2);
      case GET_CHILDREN, GET_CHILDREN2 -> new ZooKeeperRequest.Read(code, "/a", true);
      case SYNC -> new ZooKeeperRequest.Read(OpCode.SYNC, "/a", false);
      case CHECK -> new ZooKeeperRequest.Check("/a", 3);
      case MULTI ->
          new ZooKeeperRequest.Multi(
              List.of(
                  request(OpCode.CREATE),
                  request(OpCode.CREATE_TTL),
                  request(OpCode.SET_DATA),
                  request(OpCode.CHECK),
                  request(OpCode.DELETE)));
      case MULTI_READ ->
          new ZooKeeperRequest.MultiRead(
              List.of(request(OpCode.GET_DATA), request(OpCode.GET_CHILDREN)));
      case RECONFIG -> new ZooKeeperRequest.Reconfig("server.4=d:1:2;3", "1", "", -1);
      case CHECK_WATCHES, REMOVE_WATCHES ->
          new ZooKeeperRequest.Watches("/a", 3, code == OpCode.REMOVE_WATCHES);
      case AUTH -> new ZooKeeperRequest.Auth("digest", "a:b".getBytes(UTF_8));
      case SET_WATCHES ->
          new ZooKeeperRequest.SetWatches(code, 5, paths, List.of(), paths, List.of(), List.of());
      case SET_WATCHES2 ->
          new ZooKeeperRequest.SetWatches(code, 5, paths, List.of(), List.of(), paths, paths);
      case SASL -> new ZooKeeperRequest.Sasl(DATA);
      case GET_EPHEMERALS -> new ZooKeeperRequest.Read(OpCode.GET_EPHEMERALS, "/a", false);
      case GET_ALL_CHILDREN_NUMBER ->
          new ZooKeeperRequest.Read(OpCode.GET_ALL_CHILDREN_NUMBER, "/a", false);
      case ADD_WATCH -> new ZooKeeperRequest.AddWatch("/a", 1);
      case PING, WHO_AM_I, CLOSE_SESSION -> new ZooKeeperRequest.Plain(code);
      case DELETE_CONTAINER, CREATE_SESSION -> throw new IllegalArgumentException(code.name());
    };
  }

  private static ZooKeeperReply reply(OpCode code) {
    return switch (code) {
      case CREATE, SYNC -> new ZooKeeperReply.PathOnly("/a");
      case CREATE2, CREATE_CONTAINER, CREATE_TTL -> new ZooKeeperReply.Created("/a", STAT);
      case EXISTS, SET_DATA, SET_ACL -> new ZooKeeperReply.StatOnly(STAT);
      case GET_DATA, RECONFIG -> new ZooKeeperReply.Data(DATA, STAT);
      case GET_ACL -> new ZooKeeperReply.AclAndStat(ACL, STAT);
      case GET_CHILDREN, GET_EPHEMERALS -> new ZooKeeperReply.Names(List.of("a", "b"));
      case GET_CHILDREN2 -> new ZooKeeperReply.NamesAndStat(List.of("a", "b"), STAT);
      case GET_ALL_CHILDREN_NUMBER -> new ZooKeeperReply.Count(4);
      case ADD_WATCH -> new ZooKeeperReply.Count(0);
      case WHO_AM_I -> new ZooKeeperReply.Users(List.of(new Identity("ip", "127.0.0.1")));
      case SASL -> new ZooKeeperReply.Token(DATA);
      case MULTI ->
          new ZooKeeperReply.Results(
              List.of(
                  result(OpCode.CREATE),
                  result(OpCode.CREATE_TTL),
                  result(OpCode.SET_DATA),
                  result(OpCode.CHECK),
                  result(OpCode.DELETE)));
      case MULTI_READ ->
          new ZooKeeperReply.Results(
              List.of(result(OpCode.GET_DATA), ZooKeeperReply.Result.ofError(-101)));
      default -> ZooKeeperReply.EMPTY;
    };
  }

  private static ZooKeeperReply.Result result(OpCode code) {
    return new ZooKeeperReply.Result(code, 0, reply(code));
  }
}
