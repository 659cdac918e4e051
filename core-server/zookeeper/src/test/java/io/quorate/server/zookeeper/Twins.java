package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.internal.ErrorCode;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A pair of sessions, one on each of the two servers. The methods describe a difference as text,
 * and return null if there is none.
 */
final class Twins implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final Set<String> BUILT_IN = Set.of("/", "/zookeeper", "/zookeeper/quota");

  private final InetSocketAddress apacheAddress;
  private final InetSocketAddress quorateAddress;
  private final Comparison comparison;
  private final Hits hits;
  private WireClient apache;
  private WireClient quorate;
  private WireClient.@Nullable Answer lastAnswer;

  Twins(InetSocketAddress apache, InetSocketAddress quorate, Comparison comparison, Hits hits) {
    apacheAddress = apache;
    quorateAddress = quorate;
    this.comparison = comparison;
    this.hits = hits;
    this.apache = new WireClient(apache, WireClient.newSession(TIMEOUT_MILLIS));
    this.quorate = new WireClient(quorate, WireClient.newSession(TIMEOUT_MILLIS));
  }

  /** Sends the same request to both servers. Reconnects if the answer ends the connections. */
  @Nullable String ask(ZooKeeperRequest request) {
    apache.begin(request);
    quorate.begin(request);
    WireClient.Answer expected = apache.end(request.code());
    WireClient.Answer found = quorate.end(request.code());
    lastAnswer = expected;
    hits.count(request, expected);
    String difference = comparison.difference(expected, found);
    return difference == null && isLast(request, expected)
        ? beginAgain(request.code() == OpCode.CLOSE_SESSION)
        : difference;
  }

  /** Sends the same bytes to both servers. Reconnects if they end the connections. */
  @Nullable String ask(OpCode code, byte[] frame) {
    apache.begin(frame);
    quorate.begin(frame);
    WireClient.Answer expected = apache.endOrNull(code);
    WireClient.Answer found = quorate.endOrNull(code);
    if (expected == null || found == null) {
      connectAgain();
      boolean same = expected == null && found == null;
      return same ? null : expected + " expected, found " + found;
    }
    boolean over = isOver(apache, expected);
    boolean ours = isOver(quorate, found);
    if (over || ours) {
      connectAgain();
    }
    return over == ours
        ? comparison.difference(expected, found)
        : "the end of the connection: " + over + " expected, found " + ours;
  }

  /** Whether the server ends the connection after this answer. */
  private static boolean isOver(WireClient client, WireClient.Answer answer) {
    if (answer.header().error() == ErrorCode.UNIMPLEMENTED.wireNumber()) {
      return client.isClosedByServer(); // ZooKeeper may still answer a ping that comes at once
    }
    client.begin(ClientFrames.encode(-2, new ZooKeeperRequest.Plain(OpCode.PING)));
    return client.endOrNull(OpCode.PING) == null;
  }

  private void connectAgain() {
    close();
    apache = new WireClient(apacheAddress, apache.again());
    quorate = new WireClient(quorateAddress, quorate.again());
  }

  /** What ZooKeeper answered last. */
  WireClient.Answer lastAnswer() {
    return Objects.requireNonNull(lastAnswer);
  }

  private static boolean isLast(ZooKeeperRequest request, WireClient.Answer answer) {
    int error = answer.header().error();
    return request.code() == OpCode.CLOSE_SESSION
        || (request.code() == OpCode.AUTH && error != 0)
        || (request.code() == OpCode.CHECK && error == ErrorCode.UNIMPLEMENTED.wireNumber());
  }

  private @Nullable String beginAgain(boolean asNew) {
    if (!apache.isClosedByServer()) {
      throw new IllegalStateException("ZooKeeper goes on");
    }
    if (!quorate.isClosedByServer()) {
      return "the end of the connection expected, but it goes on";
    }
    close();
    apache =
        new WireClient(
            apacheAddress, asNew ? WireClient.newSession(TIMEOUT_MILLIS) : apache.again());
    quorate =
        new WireClient(
            quorateAddress, asNew ? WireClient.newSession(TIMEOUT_MILLIS) : quorate.again());
    return apache.welcome().timeoutMillis() == quorate.welcome().timeoutMillis()
        ? null
        : apache.welcome() + " expected, found " + quorate.welcome();
  }

  /** Drops both connections, reconnects and restores the watches. */
  @Nullable String comeBack(LongFunction<ZooKeeperRequest> watches) {
    connectAgain();
    ZooKeeperRequest theirs = watches.apply(apache.lastZxid());
    WireClient.Answer expected = apache.ask(theirs);
    hits.count(theirs, expected);
    return comparison.difference(expected, quorate.ask(watches.apply(quorate.lastZxid())));
  }

  /**
   * Compares the events that all sessions have received since the last call.
   *
   * @param ordered false after the end of a session, because its ephemeral znodes are deleted in
   *     hash order
   */
  static @Nullable String events(List<Twins> all, boolean ordered) {
    ZooKeeperRequest ping = new ZooKeeperRequest.Plain(OpCode.PING);
    for (Twins twins : all) {
      twins.apache.begin(ping);
      twins.quorate.begin(ping);
    }
    String difference = null;
    for (Twins twins : all) {
      twins.apache.end(OpCode.PING);
      twins.quorate.end(OpCode.PING);
      difference = difference == null ? twins.events(ordered) : difference;
    }
    return difference;
  }

  private @Nullable String events(boolean ordered) {
    List<WireClient.Event> expected = apache.takeEvents();
    expected.forEach(hits::count);
    return comparison.differenceOfEvents(expected, quorate.takeEvents(), ordered);
  }

  /**
   * Deletes all znodes except the built-in ones. Leftover containers could disappear during a later
   * test.
   *
   * @param credentials the credentials of all users that may own a znode
   */
  void cleanUp(List<String> credentials) {
    for (String credential : credentials) {
      askQuietly(new ZooKeeperRequest.Auth("digest", credential.getBytes(UTF_8)));
    }
    cleanUp("/");
  }

  private void cleanUp(String path) {
    if (path.equals("/zookeeper/config")) {
      return;
    }
    askQuietly(new ZooKeeperRequest.SetAcl(path, Acl.OPEN, -1));
    ZooKeeperRequest children = new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, path, false);
    if (apache.ask(children).body() instanceof ZooKeeperReply.Names found) {
      found.names().forEach(name -> cleanUp(path.equals("/") ? "/" + name : path + "/" + name));
    }
    if (!BUILT_IN.contains(path)) {
      askQuietly(new ZooKeeperRequest.Delete(path, -1));
    }
  }

  /** Sends the request to both servers and ignores the answers. */
  void askQuietly(ZooKeeperRequest request) {
    apache.begin(request);
    quorate.begin(request);
    apache.end(request.code());
    quorate.end(request.code());
  }

  /** Closes both sessions. This object is unusable afterwards. */
  void leave() {
    askQuietly(new ZooKeeperRequest.Plain(OpCode.CLOSE_SESSION));
  }

  @Override
  public void close() {
    apache.close();
    quorate.close();
  }
}
