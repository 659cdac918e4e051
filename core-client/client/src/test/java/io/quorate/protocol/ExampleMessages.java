package io.quorate.protocol;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.NumberRange;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.WriteOp.Move.Marker;
import io.quorate.data.internal.WriteOp.Move.Range;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Messages of every kind, with every kind of operation, result and error. */
public final class ExampleMessages {
  private static final byte[] SECRET = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16};
  private static final List<Acl> ACL =
      List.of(new Acl(Acl.READ, Identity.ANYONE), new Acl(Acl.ALL, new Identity("digest", "a:x")));

  private static final ZnodeStat STAT =
      new ZnodeStat(
          1L << 40, Long.MAX_VALUE, 3, 4, 5, -7, Integer.MIN_VALUE, 8, 1L << 33, 9, 10, 0);

  private static final List<Range> RANGES = List.of(new Range("", ""), new Range("a", "b"));

  private ExampleMessages() {}

  /** Messages that clients send. */
  public static Stream<ClientMessage> ofClients() {
    List<WriteOp> ops =
        List.of(
            new WriteOp.Create("/a", null, CreateMode.PERSISTENT),
            new WriteOp.Create("/a/b/c", null, CreateMode.PERSISTENT).withParents(2),
            new WriteOp.Create("/a", new byte[0], CreateMode.EPHEMERAL_SEQUENTIAL),
            new WriteOp.Create("/\u00e4/\u4e2d", new byte[] {0, -1}, CreateMode.EPHEMERAL),
            new WriteOp.Create("/a", null, CreateMode.CONTAINER, List.of(), 0, 0),
            new WriteOp.Delete("/a", WriteOp.ANY_VERSION),
            new WriteOp.SetData("/a", new byte[] {7}, Integer.MAX_VALUE),
            new WriteOp.SetData("/a", null, Integer.MIN_VALUE),
            new WriteOp.CheckVersion("/a", 0),
            new WriteOp.CheckCzxid("/a", Long.MAX_VALUE),
            new WriteOp.Create(
                "/t",
                null,
                CreateMode.PERSISTENT_SEQUENTIAL_TTL,
                Acl.CREATOR_ALL,
                1,
                Long.MAX_VALUE),
            new WriteOp.SetAcl("/a", ACL, -1),
            new WriteOp.Label("/a", "import", "why"),
            new WriteOp.KeepHistory("/a", 2, -1, 7),
            new WriteOp.StartHistory("/a"),
            new WriteOp.PurgeHistory("/a"),
            new WriteOp.CreateStamped("/a/{time}", null, 1, Long.MAX_VALUE),
            new WriteOp.CreateStamped("/a/{serial}", new byte[] {7}, 0, 0),
            new WriteOp.CheckSize("/a", -1, Long.MAX_VALUE),
            new WriteOp.Move("/a", "/b", 0, RANGES, true, 0, "", -1, false, Marker.NONE, ""),
            new WriteOp.Move("/a", "/b", 256, RANGES, false, 2, "c", 0, true, Marker.PASSING, "/d"),
            new WriteOp.SetExpiry("/a", 30_000));
    List<ClientMessage> messages = new ArrayList<>();
    for (WriteOp op : ops) {
      messages.add(new ClientMessage.Write(Long.MAX_VALUE, 2, 1, op));
    }
    List<ReadOp> reads =
        List.of(
            new ReadOp.Get("/a"),
            new ReadOp.Exists("/"),
            new ReadOp.Children("/a", "b", 1),
            new ReadOp.Children("/a", "", 1, new NumberRange(0, 7)),
            new ReadOp.GetAcl("/a"),
            new ReadOp.SubtreeCount("/"),
            new ReadOp.Ephemerals("/a", "/ab", Integer.MAX_VALUE),
            new ReadOp.WhoAmI());
    List<WriteOp> inMulti = new ArrayList<>(ops);
    for (ReadOp read : reads) {
      messages.add(new ClientMessage.Read(-1, read, 77, read instanceof ReadOp.Get));
      inMulti.add(new WriteOp.Read(read));
    }
    messages.add(new ClientMessage.Read(1, new ReadOp.GetLifetime("/a"), 0, false));
    messages.add(new ClientMessage.Read(1, new ReadOp.ChildrenData("/a", "b", 2), 0, false));
    messages.add(new ClientMessage.Read(1, new ReadOp.History("/a", "b", 2), 0, false));
    messages.add(new ClientMessage.Read(1, new ReadOp.ValueAt("/a", 2), 0, false));
    messages.add(new ClientMessage.Read(1, new ReadOp.EnsembleInfo(), 0, true));
    messages.add(new ClientMessage.Write(0, 1, 0, new WriteOp.Multi(inMulti)));
    messages.add(new ClientMessage.OpenSession(10_000, "billing-A@host7 pid 4711"));
    messages.add(new ClientMessage.AttachSession(1L << 32, SECRET, 0));
    messages.add(new ClientMessage.CloseSession(9));
    messages.add(new ClientMessage.EndLostSession(1L << 32, SECRET));
    messages.add(new ClientMessage.Ping(-5, 0));
    messages.add(new ClientMessage.Sync(4));
    messages.add(new ClientMessage.AddWatch(4, 1, "/w", WatchKind.PERSISTENT_RECURSIVE));
    messages.add(new ClientMessage.RemoveWatch(4, 1));
    messages.add(new ClientMessage.Peek(4, "/a"));
    messages.add(
        new ClientMessage.ResumeWatches(
            4,
            1L << 32,
            List.of(
                new ClientMessage.Registration(1, "/a", WatchKind.PERSISTENT),
                new ClientMessage.Registration(2, "/b", WatchKind.EXIST))));
    messages.add(new ClientMessage.ResumeWatches(4, 0, List.of()));
    messages.add(new ClientMessage.StatusQuery(8, OptionalInt.empty()));
    messages.add(new ClientMessage.StatusQuery(9, OptionalInt.of(0)));
    messages.add(new ClientMessage.Auth(8, "digest", new byte[] {'a', ':', 'b'}));
    return messages.stream();
  }

  /** Messages that servers send. */
  public static Stream<ServerMessage> ofServers() {
    List<OpResult> results = new ArrayList<>();
    results.add(new OpResult.Created("/a0000000001", STAT));
    results.add(new OpResult.Deleted());
    results.add(new OpResult.Changed(STAT));
    results.add(new OpResult.Checked());
    results.add(new OpResult.Data(null, STAT));
    results.add(new OpResult.Data(new byte[0], STAT));
    results.add(new OpResult.Data(new byte[] {1, 2}, STAT));
    results.add(new OpResult.Existence(null));
    results.add(new OpResult.Existence(STAT));
    results.add(new OpResult.ChildNames(List.of("a", "b"), true, STAT));
    results.add(new OpResult.ChildNames(List.of(), false, STAT));
    results.add(new OpResult.Done());
    results.add(new OpResult.AclRead(ACL, STAT));
    results.add(
        new OpResult.ChildZnodes(
            List.of(
                new OpResult.ChildZnodes.Child("a", null),
                new OpResult.ChildZnodes.Child("b", new OpResult.Data(null, STAT))),
            true));
    results.add(new OpResult.Lifetime(true, 5, Long.MAX_VALUE, 7));
    results.add(new OpResult.Recorded(1, 2, "user:ann"));
    results.add(
        new OpResult.HistoryPage(
            List.of(new HistoryEntry("k", 1, 2, 3, "a", "m", "c", 4, STAT, "p")), "n", 5, 6, true));
    results.add(new OpResult.Moved(1, true, List.of(), List.of()));
    results.add(
        new OpResult.Moved(
            1, false, List.of(new OpResult.Moved.Child("a", 2, new byte[] {3})), List.of("b")));
    results.add(new OpResult.EnsembleInfo(2, 3));
    results.add(new OpResult.Count(Long.MAX_VALUE));
    results.add(new OpResult.Paths(List.of("/a", "/b"), true));
    results.add(new OpResult.Identities(List.of(Identity.ANYONE)));
    results.add(new OpResult.WatchesResumed(true));
    for (ErrorCode code : ErrorCode.values()) {
      results.add(new OpResult.Failure(code, 3, -1, Long.MIN_VALUE));
    }
    List<ServerMessage> messages = new ArrayList<>();
    for (OpResult result : results) {
      messages.add(new ServerMessage.Response(1, 2, result));
    }
    messages.add(new ServerMessage.Response(1, 2, new OpResult.MultiDone(results)));
    messages.add(new ServerMessage.SessionOpened(1L << 32, SECRET, 10_000, 1L << 32, 128, 3, 0));
    messages.add(new ServerMessage.SessionAttached(1L << 32, 10_000, 1L << 33, 128, 2, 77));
    messages.add(new ServerMessage.Refused(ErrorCode.NOT_SERVING, "no leader"));
    messages.add(new ServerMessage.Pong(4, 5, 6));
    messages.add(
        new ServerMessage.Events(
            9,
            List.of(
                new ServerMessage.Fired(1, WatchEvent.Type.NODE_CREATED, "/a"),
                new ServerMessage.Fired(3, WatchEvent.Type.NODE_DELETED, "/b", null, List.of()),
                new ServerMessage.Fired(
                    4,
                    WatchEvent.Type.NODE_CHILDREN_CHANGED,
                    "/",
                    new OpResult.Data(new byte[] {1}, STAT),
                    List.of("a")),
                new ServerMessage.Fired(2, WatchEvent.Type.NODE_CHILDREN_CHANGED, "/"))));
    messages.add(
        new ServerMessage.Status(
            1,
            new ServerStatus(
                2,
                "leader",
                2,
                3,
                true,
                4,
                5,
                -6,
                7,
                8,
                9,
                10,
                1_000_000_000_000L,
                11,
                12,
                -1,
                13,
                14,
                15,
                -1,
                16,
                17,
                "",
                "low on disk",
                List.of(
                    new ServerStatus.Peer(1, "voter", true, "stream", true, 18, 19),
                    new ServerStatus.Peer(3, "observer", false, "none", false, 0, -1)),
                List.of("1@a:2888", "2@b:2888", "3@[::1]:2888"),
                -20,
                21,
                22,
                new ServerStatus.Host(23, true, 24, "8263a0f4e"))));
    return messages.stream();
  }
}
