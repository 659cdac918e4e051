package io.quorate.server.zookeeper.standby;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.Zxid;
import io.quorate.server.backup.NewEnsemble;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.Progress;
import io.quorate.server.codec.SnapshotCodec;
import io.quorate.server.codec.SnapshotLoader;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.security.Security;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.zookeeper.config.ZooKeeperMembers;
import io.quorate.server.zookeeper.migration.ImportRequiredException;
import io.quorate.server.zookeeper.migration.StateImport;
import io.quorate.server.zookeeper.migration.ZooKeeperData;
import io.quorate.server.zookeeper.migration.ZooKeeperDirectories;
import io.quorate.server.zookeeper.migration.ZooKeeperVolume;
import io.quorate.server.zookeeper.standby.StandbyLinks.State;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the newest history among the stopped ZooKeeper servers, and imports it at the founder. That
 * is the voter with the lowest id.
 *
 * <p>The founder begins when all voters are there. Each of them fences its ZooKeeper before it
 * tells its position, so no position can grow afterwards. A voter joins the new ensemble only if it
 * has been asked. Each step can be repeated after a crash.
 */
final class Comparison implements AutoCloseable {
  private static final byte POSITION = 1;
  private static final byte FIRST_BLOCK = 2;
  private static final byte NEXT_BLOCK = 3;
  private static final byte VOTERS = 4;
  private static final Duration CALL_TIME = Duration.ofSeconds(2);

  /** The order of ZooKeeper's elections. The founder wins a tie, so that nothing is copied. */
  private static final Comparator<Position> NEWER =
      Comparator.comparingLong(Position::epoch)
          .thenComparingLong(Position::zxid)
          .thenComparingInt(position -> -position.server());

  /** The end of a history; -1 twice if the data cannot be read. */
  private record Position(int server, long epoch, long zxid) {}

  private final ServerConfig config;
  private final ZooKeeperVolume volume;
  private final ZooKeeperDirectories files;
  private final StandbyLinks peers;
  private final Standby.Host host;
  private final ZooKeeperMembers members;
  private final List<Integer> voters;
  private final Position own;

  /** Null if it cannot be read, and after it has been converted or outdone. */
  private @Nullable ZooKeeperData data;

  private @Nullable StateMachine converted;
  private @Nullable StateView view;
  private Iterator<ByteBuffer> blocks = Collections.emptyIterator();

  /**
   * @param data of the stopped server; null if it cannot be read
   */
  Comparison(
      ServerConfig config,
      ZooKeeperVolume volume,
      ZooKeeperMembers members,
      @Nullable ZooKeeperData data,
      StandbyLinks peers,
      Standby.Host host) {
    this.config = config;
    this.volume = volume;
    files = volume.directories();
    this.data = data;
    this.peers = peers;
    this.host = host;
    this.members = members;
    voters = votersOf(config);
    int id = config.serverId();
    own =
        data == null
            ? new Position(id, -1, -1)
            : new Position(id, data.currentEpoch(), data.lastZxid());
  }

  static List<Integer> votersOf(ServerConfig config) {
    return config.ensemble().servers().stream()
        .filter(server -> !server.observer())
        .map(PeerAddress::id)
        .toList();
  }

  /** Does what is possible now. Returns what it waits for; null if the server can start. */
  @Nullable String advance() throws IOException, InterruptedException {
    for (StandbyLinks.Question next = peers.nextQuestion();
        next != null;
        next = peers.nextQuestion()) {
      next.answer().complete(answer(next.bytes()[0]));
    }
    TreeMap<Integer, State> states = new TreeMap<>();
    for (int id : voters) {
      State ownState = own.zxid() < 0 ? State.DAMAGED : State.READY;
      states.put(id, id == own.server() ? ownState : peers.stateOf(id));
    }
    int founder = voters.get(0);
    boolean wasAsked = files.isFenced() || !voters.contains(own.server());
    if (states.containsValue(State.FOUNDED)
        || (states.get(founder) == State.IMPORTED && wasAsked)) {
      join();
      return null;
    }
    if (states.get(founder) == State.UNFOUNDED || states.get(founder) == State.IMPORTED) {
      return "waits, because server %d has started without comparing their data. Only on that host: stop it, move its data.dir and its version-2 away, and start it again. It then fetches the data"
          .formatted(founder);
    }
    if (files.isImported()) {
      return "has imported this data before, so it only joins a running ensemble. Restore %s, or delete %s and restart to import the outdated data again"
          .formatted(config.dataDir(), files.fenceFile());
    }
    List<Integer> absent = those(states, State.ABSENT);
    if (!absent.isEmpty()) {
      return "waits for the servers %s. Stop ZooKeeper and start Quorate there".formatted(absent);
    }
    List<Integer> ready = those(states, State.READY);
    int needed = neededCopies(config, members);
    if (ready.size() < needed && !growsFromStandalone(states)) {
      return "waits for readable data of ZooKeeper on %d servers, but only the servers %s have it. See the logs of the others. A single ZooKeeper server that grows needs the lowest id"
          .formatted(needed, ready);
    }
    if (founder != own.server()) {
      return "waits for server %d to import the newest data".formatted(founder);
    }
    List<Integer> standbys =
        voters.stream().filter(id -> id != founder && states.get(id) != State.UNFOUNDED).toList();
    try {
      for (int id : standbys) {
        String theirs = new String(peers.ask(id, new byte[] {VOTERS}), UTF_8);
        if (!theirs.equals(describeVoters(config, members))) {
          return "has the voters %s, but server %d has the voters %s. Give all servers ZooKeeper's newest list"
              .formatted(describeVoters(config, members), id, theirs);
        }
      }
      found(standbys);
      return null;
    } catch (StandbyLinks.LostException e) {
      return "has lost a link during the comparison, and begins again";
    }
  }

  /** The readable servers must overlap each of ZooKeeper's quorums. */
  static int neededCopies(ServerConfig config, ZooKeeperMembers members) {
    int voters = votersOf(config).size();
    return members.needsMajority() ? voters / 2 + 1 : voters;
  }

  /** Has everything that decides how many readable servers are enough. */
  static String describeVoters(ServerConfig config, ZooKeeperMembers members) {
    return votersOf(config) + (members.needsMajority() ? "" : " with groups or an oracle");
  }

  /** Calls the other voters for a moment, and returns whether one of them is a standby. */
  static boolean isUnderWay(ServerConfig config, Standby.Host host)
      throws IOException, InterruptedException {
    try (Security security = new Security(config);
        StandbyLinks peers = new StandbyLinks(security, State.DAMAGED, host::stops)) {
      for (long end = System.nanoTime() + CALL_TIME.toNanos(); System.nanoTime() - end < 0; ) {
        for (int id : votersOf(config)) {
          State state = peers.stateOf(id);
          if (state == State.READY || state == State.FOUNDED) {
            return state == State.READY;
          }
        }
        var unused = peers.nextQuestion(); // only the founder asks
      }
      return false;
    }
  }

  /** A standalone ZooKeeper has all its writes, so empty servers can join it. */
  private boolean growsFromStandalone(TreeMap<Integer, State> states) {
    return own.epoch() == 0 && those(states, State.UNFOUNDED).size() == voters.size() - 1;
  }

  private static List<Integer> those(TreeMap<Integer, State> states, State state) {
    return states.keySet().stream().filter(id -> states.get(id) == state).toList();
  }

  private void join() throws IOException {
    if (!files.isFenced() && voters.contains(own.server()) && files.hasData()) {
      throw new ImportRequiredException(
          """
          Other servers have started without comparing their data with %s, which may have newer writes.
          If no client has used them yet, stop them, move their data.dir away, and start them again. \
          To join them and lose these writes, move %1$s away.\
          """
              .formatted(volume.snapshots()));
    }
    fence(files, host);
    files.markImported();
  }

  static void fence(ZooKeeperDirectories files, Standby.Host host) throws IOException {
    if (!files.isFenced()) {
      files.fence();
      host.info("ZooKeeper can no longer start here, because of " + files.fenceFile());
    }
  }

  // --- the founder -------------------------------------------------------------------------------

  private void found(List<Integer> standbys) throws IOException, InterruptedException {
    fence(files, host);
    Position newest = own;
    for (int id : standbys) {
      ByteBuffer answer = ByteBuffer.wrap(peers.ask(id, new byte[] {POSITION}));
      Position position = new Position(id, answer.getLong(), answer.getLong());
      newest = NEWER.compare(position, newest) > 0 ? position : newest;
    }
    host.info(
        "server %d has the newest transaction, %s"
            .formatted(newest.server(), Zxid.format(newest.zxid())));
    StateMachine state = newest.equals(own) ? convert() : fetch(newest.server());
    checkMemory(state, config, host::warning);
    NewEnsemble.write(state, false, config.dataDir(), Progress.NONE);
    files.markImported();
  }

  /** Warns if the data leaves the server little room to grow. */
  static void checkMemory(StateMachine state, ServerConfig config, Consumer<String> warning) {
    if (state.stateBytes() > config.memoryBudgetBytes() / 2) {
      warning.accept(
          "the data needs %d MiB, and the server refuses writes near %d MiB. Raise -Xmx"
              .formatted(state.stateBytes() >> 20, config.memoryBudgetBytes() >> 20));
    }
  }

  private StateMachine fetch(int server) throws IOException, InterruptedException {
    data = null; // the heap may not hold both
    SnapshotLoader loader = new SnapshotLoader();
    byte[] block = peers.ask(server, new byte[] {FIRST_BLOCK});
    while (block.length > 0) {
      loader.accept(ByteBuffer.wrap(block));
      block = peers.ask(server, new byte[] {NEXT_BLOCK});
    }
    return loader.finish();
  }

  private StateMachine convert() throws IOException {
    if (converted == null) {
      StateImport.Result result =
          StateImport.of(data == null ? volume.read() : data, System.currentTimeMillis());
      data = null;
      result.remarks().forEach(host::info);
      converted = result.state();
    }
    return converted;
  }

  // --- the other voters --------------------------------------------------------------------------

  private byte[] answer(byte question) throws IOException {
    if (question == VOTERS) {
      return describeVoters(config, members).getBytes(UTF_8);
    }
    if (question == POSITION) {
      fence(files, host);
      return ByteBuffer.allocate(2 * Long.BYTES).putLong(own.epoch()).putLong(own.zxid()).array();
    }
    Invariant.check(
        question == FIRST_BLOCK || question == NEXT_BLOCK, "unknown question %d", question);
    if (question == FIRST_BLOCK) {
      close();
      view = convert().view();
      blocks = SnapshotCodec.blocks(view);
    }
    ByteBuffer block = blocks.hasNext() ? blocks.next() : ByteBuffer.allocate(0);
    byte[] bytes = new byte[block.remaining()];
    block.get(bytes);
    return bytes;
  }

  @Override
  public void close() {
    if (view != null) {
      view.close();
      view = null;
    }
  }
}
