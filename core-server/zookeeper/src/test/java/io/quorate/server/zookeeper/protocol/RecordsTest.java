package io.quorate.server.zookeeper.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.WatchEvent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.proto.SyncResponse;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.junit.jupiter.api.Test;

/**
 * Goal: our frames equal ZooKeeper's byte for byte, and decode to the original values. Method: both
 * our codec and ZooKeeper's generated classes write each message. A few frames are also copied from
 * its documentation.
 */
class RecordsTest {
  private static final byte[] DATA = {1, 2, 3};
  private static final byte[] PASSWORD = new byte[16];
  private static final ZnodeStat STAT = new ZnodeStat(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 0);
  private static final Stat THEIR_STAT = new Stat(1, 2, 4, 5, 6, 7, 8, 9, 10, 11, 3);
  private static final List<Acl> ACL =
      List.of(new Acl(31, Identity.ANYONE), new Acl(1, new Identity("digest", "a:b")));
  private static final List<ACL> THEIR_ACL =
      List.of(new ACL(31, new Id("world", "anyone")), new ACL(1, new Id("digest", "a:b")));

  private static byte[] frame(Record... records) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BinaryOutputArchive out = new BinaryOutputArchive(new DataOutputStream(bytes));
    out.writeInt(0, "length");
    for (Record record : records) {
      record.serialize(out, "record");
    }
    byte[] frame = bytes.toByteArray();
    ByteBuffer.wrap(frame).putInt(0, frame.length - 4);
    return frame;
  }

  private static void assertRequest(ZooKeeperRequest ours, Record... theirs) throws IOException {
    Record[] all = new Record[theirs.length + 1];
    all[0] = new RequestHeader(7, ours.code().number());
    System.arraycopy(theirs, 0, all, 1, theirs.length);
    byte[] frame = frame(all);
    assertThat(ClientFrames.encode(7, ours)).as("%s", ours).isEqualTo(frame);
    ByteBuffer body = ByteBuffer.wrap(frame, 12, frame.length - 12);
    ZooKeeperRequest read = RequestCodec.decode(ours.code(), body);
    assertThat(ClientFrames.encode(7, read)).as("%s", ours).isEqualTo(frame);
    assertThat(body.hasRemaining()).isFalse();
  }

  @Test
  void requests_areZooKeepersBytes() throws IOException {
    for (OpCode code : List.of(OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER)) {
      assertRequest(
          new ZooKeeperRequest.Create(code, "/ä", DATA, ACL, 3, 0),
          new CreateRequest("/ä", DATA, THEIR_ACL, 3));
    }
    assertRequest(
        new ZooKeeperRequest.Create(OpCode.CREATE_TTL, "/a", null, ACL, 5, 99),
        new CreateTTLRequest("/a", null, THEIR_ACL, 5, 99));
    assertRequest(new ZooKeeperRequest.Delete("/a", -1), new DeleteRequest("/a", -1));
    assertRequest(
        new ZooKeeperRequest.Read(OpCode.EXISTS, "/a", true), new ExistsRequest("/a", true));
    assertRequest(
        new ZooKeeperRequest.Read(OpCode.GET_DATA, "/a", false), new GetDataRequest("/a", false));
    assertRequest(
        new ZooKeeperRequest.SetData("/a", new byte[0], 4),
        new SetDataRequest("/a", new byte[0], 4));
    assertRequest(new ZooKeeperRequest.Read(OpCode.GET_ACL, "/a", false), new GetACLRequest("/a"));
    assertRequest(new ZooKeeperRequest.SetAcl("/a", ACL, 2), new SetACLRequest("/a", THEIR_ACL, 2));
    assertRequest(
        new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, "/a", true),
        new GetChildrenRequest("/a", true));
    assertRequest(
        new ZooKeeperRequest.Read(OpCode.GET_CHILDREN2, "/a", true),
        new GetChildren2Request("/a", true));
    assertRequest(new ZooKeeperRequest.Read(OpCode.SYNC, "/a", false), new SyncRequest("/a"));
    assertRequest(new ZooKeeperRequest.Check("/a", 1), new CheckVersionRequest("/a", 1));
    assertRequest(
        new ZooKeeperRequest.Reconfig("a", "b", "c", 3), new ReconfigRequest("a", "b", "c", 3));
    assertRequest(new ZooKeeperRequest.Watches("/a", 3, false), new CheckWatchesRequest("/a", 3));
    assertRequest(new ZooKeeperRequest.Watches("/a", 3, true), new RemoveWatchesRequest("/a", 3));
    assertRequest(new ZooKeeperRequest.Auth("digest", DATA), new AuthPacket(0, "digest", DATA));
    assertRequest(new ZooKeeperRequest.Sasl(DATA), new GetSASLRequest(DATA));
    assertRequest(
        new ZooKeeperRequest.Read(OpCode.GET_EPHEMERALS, "/p", false),
        new GetEphemeralsRequest("/p"));
    assertRequest(
        new ZooKeeperRequest.Read(OpCode.GET_ALL_CHILDREN_NUMBER, "/p", false),
        new GetAllChildrenNumberRequest("/p"));
    assertRequest(new ZooKeeperRequest.AddWatch("/p", 1), new AddWatchRequest("/p", 1));
    for (OpCode code : List.of(OpCode.PING, OpCode.WHO_AM_I, OpCode.CLOSE_SESSION)) {
      assertRequest(new ZooKeeperRequest.Plain(code));
    }
    List<String> a = List.of("/a");
    List<String> none = List.of();
    assertRequest(
        new ZooKeeperRequest.SetWatches(OpCode.SET_WATCHES, 5, a, none, a, none, none),
        new SetWatches(5, a, none, a));
    assertRequest(
        new ZooKeeperRequest.SetWatches(OpCode.SET_WATCHES2, 5, a, none, a, a, none),
        new SetWatches2(5, a, none, a, a, none));
  }

  @Test
  void multis_areZooKeepersBytes() throws IOException {
    MultiHeader end = new MultiHeader(-1, true, -1);
    assertRequest(
        new ZooKeeperRequest.Multi(
            List.of(
                new ZooKeeperRequest.Create(OpCode.CREATE2, "/a", DATA, ACL, 0, 0),
                new ZooKeeperRequest.Delete("/b", 1),
                new ZooKeeperRequest.SetData("/c", null, 2),
                new ZooKeeperRequest.Check("/d", 3))),
        new MultiHeader(15, false, -1),
        new CreateRequest("/a", DATA, THEIR_ACL, 0),
        new MultiHeader(2, false, -1),
        new DeleteRequest("/b", 1),
        new MultiHeader(5, false, -1),
        new SetDataRequest("/c", null, 2),
        new MultiHeader(13, false, -1),
        new CheckVersionRequest("/d", 3),
        end);
    assertRequest(new ZooKeeperRequest.Multi(List.of()), end);
    assertRequest(
        new ZooKeeperRequest.MultiRead(
            List.of(
                new ZooKeeperRequest.Read(OpCode.GET_DATA, "/a", false),
                new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, "/a", false))),
        new MultiHeader(4, false, -1),
        new GetDataRequest("/a", false),
        new MultiHeader(8, false, -1),
        new GetChildrenRequest("/a", false),
        end);
  }

  private static void assertReply(OpCode code, ZooKeeperReply ours, Record... theirs)
      throws IOException {
    Record[] all = new Record[theirs.length + 1];
    all[0] = new ReplyHeader(7, 8, 0);
    System.arraycopy(theirs, 0, all, 1, theirs.length);
    byte[] frame = frame(all);
    ReplyCodec.Header header = new ReplyCodec.Header(7, 8, 0);
    assertThat(ReplyCodec.encode(header, ours)).as("%s", ours).isEqualTo(frame);
    ByteBuffer in = ByteBuffer.wrap(frame, 4, frame.length - 4);
    assertThat(ClientFrames.readHeader(in)).isEqualTo(header);
    ZooKeeperReply read = ClientFrames.readBody(code, in);
    assertThat(ReplyCodec.encode(header, read)).as("%s", ours).isEqualTo(frame);
    assertThat(in.hasRemaining()).isFalse();
  }

  @Test
  void answers_areZooKeepersBytes() throws IOException {
    List<String> names = List.of("a", "b");
    assertReply(OpCode.CREATE, new ZooKeeperReply.PathOnly("/a"), new CreateResponse("/a"));
    assertReply(
        OpCode.CREATE2,
        new ZooKeeperReply.Created("/a", STAT),
        new Create2Response("/a", THEIR_STAT));
    assertReply(
        OpCode.SET_DATA, new ZooKeeperReply.StatOnly(STAT), new SetDataResponse(THEIR_STAT));
    assertReply(
        OpCode.GET_DATA,
        new ZooKeeperReply.Data(null, STAT),
        new GetDataResponse(null, THEIR_STAT));
    assertReply(
        OpCode.GET_ACL,
        new ZooKeeperReply.AclAndStat(ACL, STAT),
        new GetACLResponse(THEIR_ACL, THEIR_STAT));
    assertReply(
        OpCode.GET_CHILDREN, new ZooKeeperReply.Names(names), new GetChildrenResponse(names));
    assertReply(
        OpCode.GET_CHILDREN2,
        new ZooKeeperReply.NamesAndStat(names, STAT),
        new GetChildren2Response(names, THEIR_STAT));
    assertReply(
        OpCode.GET_EPHEMERALS, new ZooKeeperReply.Names(names), new GetEphemeralsResponse(names));
    assertReply(
        OpCode.GET_ALL_CHILDREN_NUMBER,
        new ZooKeeperReply.Count(4),
        new GetAllChildrenNumberResponse(4));
    assertReply(OpCode.ADD_WATCH, new ZooKeeperReply.Count(0), new ErrorResponse(0));
    assertReply(OpCode.SYNC, new ZooKeeperReply.PathOnly("/a"), new SyncResponse("/a"));
    assertReply(OpCode.SASL, new ZooKeeperReply.Token(DATA), new SetSASLResponse(DATA));
    assertReply(
        OpCode.WHO_AM_I,
        new ZooKeeperReply.Users(List.of(new Identity("ip", "127.0.0.1"))),
        new WhoAmIResponse(List.of(new ClientInfo("ip", "127.0.0.1"))));
    assertReply(OpCode.DELETE, ZooKeeperReply.EMPTY);
  }

  @Test
  void answersToMultis_areZooKeepersBytes() throws IOException {
    MultiHeader end = new MultiHeader(-1, true, -1);
    assertReply(
        OpCode.MULTI,
        new ZooKeeperReply.Results(
            List.of(
                new ZooKeeperReply.Result(OpCode.CREATE, 0, new ZooKeeperReply.PathOnly("/a")),
                new ZooKeeperReply.Result(
                    OpCode.CREATE_TTL, 0, new ZooKeeperReply.Created("/b", STAT)),
                new ZooKeeperReply.Result(OpCode.DELETE, 0, ZooKeeperReply.EMPTY),
                new ZooKeeperReply.Result(OpCode.SET_DATA, 0, new ZooKeeperReply.StatOnly(STAT)))),
        new MultiHeader(1, false, 0),
        new CreateResponse("/a"),
        new MultiHeader(15, false, 0),
        new Create2Response("/b", THEIR_STAT),
        new MultiHeader(2, false, 0),
        new MultiHeader(5, false, 0),
        new SetDataResponse(THEIR_STAT),
        end);
    assertReply(
        OpCode.MULTI,
        new ZooKeeperReply.Results(
            List.of(ZooKeeperReply.Result.ofError(0), ZooKeeperReply.Result.ofError(-101))),
        new MultiHeader(-1, false, 0),
        new ErrorResponse(0),
        new MultiHeader(-1, false, -101),
        new ErrorResponse(-101),
        end);
  }

  @Test
  void notification_isZooKeepersBytes() throws IOException {
    assertThat(ReplyCodec.encodeEvent(9, WatchEvent.Type.NODE_DATA_CHANGED, "/a"))
        .isEqualTo(frame(new ReplyHeader(-1, 9, 0), new WatcherEvent(3, 3, "/a")));
  }

  @Test
  void handshake_isZooKeepersBytesWithAndWithoutItsLastByte() throws IOException {
    for (Boolean readOnly : Arrays.asList(null, true, false)) {
      byte[] hello = frame(new ConnectRequest(0, 5, 6, 7, PASSWORD, readOnly != null && readOnly));
      byte[] welcome = frame(new ConnectResponse(0, 6, 7, PASSWORD, readOnly != null && readOnly));
      if (readOnly == null) {
        hello = shorter(hello);
        welcome = shorter(welcome);
      }
      Handshake.Hello said = new Handshake.Hello(5, 6, 7, PASSWORD, readOnly);
      assertThat(ClientFrames.encode(said)).isEqualTo(hello);
      assertThat(
              ClientFrames.encode(Handshake.readHello(ByteBuffer.wrap(hello, 4, hello.length - 4))))
          .isEqualTo(hello);
      Handshake.Welcome answered = new Handshake.Welcome(6, 7, PASSWORD, readOnly);
      assertThat(Handshake.write(answered)).isEqualTo(welcome);
      assertThat(
              Handshake.write(
                  ClientFrames.readWelcome(ByteBuffer.wrap(welcome, 4, welcome.length - 4))))
          .isEqualTo(welcome);
    }
  }

  private static byte[] shorter(byte[] frame) {
    byte[] cut = Arrays.copyOf(frame, frame.length - 1);
    ByteBuffer.wrap(cut).putInt(0, cut.length - 4);
    return cut;
  }

  @Test
  void frames_asWrittenOut() {
    HexFormat hex = HexFormat.of().withUpperCase();
    assertThat(
            hex.formatHex(ClientFrames.encode(new Handshake.Hello(0, 30_000, 0, PASSWORD, false))))
        .isEqualTo(
            "0000002D"
                + "00000000"
                + "0000000000000000"
                + "00007530"
                + "0000000000000000"
                + "00000010"
                + "00".repeat(16)
                + "00");
    assertThat(hex.formatHex(Handshake.write(Handshake.Welcome.expired(false))))
        .isEqualTo(
            "00000025"
                + "00000000"
                + "00000000"
                + "0000000000000000"
                + "00000010"
                + "00".repeat(16)
                + "00");
    assertThat(hex.formatHex(ClientFrames.encode(-2, new ZooKeeperRequest.Plain(OpCode.PING))))
        .isEqualTo("00000008FFFFFFFE0000000B");
    assertThat(
            hex.formatHex(
                ClientFrames.encode(1, new ZooKeeperRequest.Read(OpCode.EXISTS, "/a", true))))
        .isEqualTo("0000000F" + "00000001" + "00000003" + "000000022F61" + "01");
    assertThat(hex.formatHex(ReplyCodec.encode(new ReplyCodec.Header(1, 5, -101))))
        .isEqualTo("00000010" + "00000001" + "0000000000000005" + "FFFFFF9B");
    assertThat(hex.formatHex(ReplyCodec.encodeEvent(5, WatchEvent.Type.NODE_CREATED, "/a")))
        .isEqualTo(
            "0000001E"
                + "FFFFFFFF"
                + "0000000000000005"
                + "00000000"
                + "00000001"
                + "00000003"
                + "000000022F61");
  }

  @Test
  void whatIsNoRequest_isRefusedWithAReason() {
    assertThatThrownBy(() -> RequestCodec.decode(OpCode.DELETE, ByteBuffer.wrap(new byte[3])))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("4 bytes, found 3");
    byte[] endless = {0x7F, -1, -1, -1, 0, 0};
    assertThatThrownBy(() -> RequestCodec.decode(OpCode.GET_ACL, ByteBuffer.wrap(endless)))
        .hasMessageContaining("expected a length from -1 to 2, found 2147483647");
    assertThatThrownBy(() -> RequestCodec.decode(OpCode.CREATE_SESSION, ByteBuffer.allocate(99)))
        .hasMessageContaining("clients cannot send the operation");
    byte[] multi =
        ClientFrames.encode(
            1,
            new ZooKeeperRequest.Multi(
                List.of(new ZooKeeperRequest.Read(OpCode.EXISTS, "/a", false))));
    assertThatThrownBy(
            () -> RequestCodec.decode(OpCode.MULTI, ByteBuffer.wrap(multi, 12, multi.length - 12)))
        .hasMessageContaining("expected an operation for this multi, found 3");
  }

  /** Any input is either decoded or refused, and never needs more memory than its size. */
  @Test
  void randomBytes_areReadOrRefused() {
    SplittableRandom random = new SplittableRandom(11);
    int read = 0;
    for (int round = 0; round < 20_000; round++) {
      OpCode code = OpCode.values()[random.nextInt(OpCode.values().length)];
      byte[] bytes = new byte[random.nextInt(60)];
      random.nextBytes(bytes);
      for (int i = 0; i + 4 <= bytes.length; i += 4) {
        if (random.nextInt(3) > 0) { // numbers that may be lengths
          ByteBuffer.wrap(bytes).putInt(i, random.nextInt(-1, 5));
        }
      }
      try {
        RequestCodec.decode(code, ByteBuffer.wrap(bytes));
        read++;
      } catch (IllegalArgumentException e) {
        assertThat(e).hasMessageMatching("(?s).*(expected|cannot send).*");
      }
    }
    assertThat(read).isGreaterThan(100);
  }

  @Test
  void theirs_areReadByTheirOwnClasses() throws IOException {
    byte[] ours =
        ReplyCodec.encode(new ReplyCodec.Header(1, 2, 0), new ZooKeeperReply.Data(DATA, STAT));
    BinaryInputArchive in =
        new BinaryInputArchive(new DataInputStream(new ByteArrayInputStream(ours, 20, 999)));
    GetDataResponse read = new GetDataResponse();
    read.deserialize(in, "reply");
    assertThat(read.getStat()).isEqualTo(THEIR_STAT);
    assertThat(read.getData()).isEqualTo(DATA);
  }
}
