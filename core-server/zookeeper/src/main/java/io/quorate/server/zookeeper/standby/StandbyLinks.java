package io.quorate.server.zookeeper.standby;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.NodeClock;
import io.quorate.server.members.MembersZnode;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.node.RealClock;
import io.quorate.server.peer.PeerInbox;
import io.quorate.server.security.Security;
import io.quorate.server.transport.EventLoops;
import io.quorate.server.transport.peer.NettyPeerTransport;
import io.quorate.server.transport.peer.PeerInquiries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The links of a standby with the other servers. They use the peer port, with the same TLS and
 * secret as later. The caller's thread asks and answers all questions but that for the status.
 */
final class StandbyLinks implements AutoCloseable {
  /** Converting a large tree takes long. A lost link ends the wait earlier. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofHours(1);

  private static final long POLL_MILLIS = 20;

  /** What a server is doing. A standby answers the question for its status with the ordinal. */
  enum State {
    /** A standby that has read ZooKeeper's data. */
    READY,
    /** A standby whose data is damaged, incomplete or outdated. */
    DAMAGED,
    /** An empty server that waits for the first start of its ensemble. */
    UNFOUNDED,
    /** The same, with the data of ZooKeeper. */
    IMPORTED,
    /** A member of an existing ensemble. */
    FOUNDED,
    ABSENT
  }

  /** A question of another standby. */
  record Question(byte[] bytes, CompletableFuture<byte[]> answer) {}

  /** A server has not answered. The comparison can begin again. */
  static final class LostException extends IOException {}

  private final EventLoops loops;
  private final NettyPeerTransport transport;
  private final PeerInquiries inquiries;
  private final BooleanSupplier stops;
  private final BlockingQueue<Question> questions = new LinkedBlockingQueue<>();
  private final Links links = new Links();

  /** Opens the peer port, and begins to call the other servers. */
  StandbyLinks(Security security, State own, BooleanSupplier stops) {
    this(security, () -> new byte[] {(byte) own.ordinal()}, stops);
  }

  /**
   * @param own answers the question for the status, on the event loop
   */
  StandbyLinks(Security security, Supplier<byte[]> own, BooleanSupplier stops) {
    this.stops = stops;
    int id = security.config().serverId();
    loops = EventLoops.start("quorate-" + id + "-standby", 1);
    NodeClock clock = new RealClock();
    transport =
        new NettyPeerTransport(
            security,
            loops,
            clock,
            new SecureRandom()::nextLong,
            new ServerMeters(new SimpleMeterRegistry(), id),
            (where, cause) -> links.failure = cause);
    inquiries = new PeerInquiries(transport, links, question -> take(question, own));
    boolean started = false;
    try {
      var unused = transport.bind();
      var others =
          MembersZnode.membershipOf(security.config().ensemble().servers()).members().stream()
              .filter(member -> member.id() != id)
              .toList();
      CompletableFuture.runAsync(() -> transport.connect(others), loops.next()).join();
      transport.start(inquiries);
      started = true;
    } finally {
      if (!started) {
        close();
      }
    }
  }

  private CompletableFuture<byte[]> take(byte[] question, Supplier<byte[]> own) {
    if (question.length == 0) {
      return CompletableFuture.completedFuture(own.get());
    }
    Question taken = new Question(question, new CompletableFuture<>());
    questions.add(taken);
    return taken.answer();
  }

  /** Waits a moment for a question; null if there is none. */
  @Nullable Question nextQuestion() throws IOException, InterruptedException {
    Throwable failure = links.failure;
    if (failure != null) {
      throw new IOException("The links with the other servers have failed: " + failure, failure);
    }
    return questions.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Asks for the status, which is the only question that a running server understands too. */
  State stateOf(int peer) throws InterruptedException {
    try {
      byte[] answer = ask(peer, new byte[0]);
      if (answer.length == 1) {
        return answer[0] == State.READY.ordinal() ? State.READY : State.DAMAGED;
      }
      var status = (ServerMessage.Status) NativeCodec.decodeServer(ByteBuffer.wrap(answer));
      State unfounded = status.status().snapshotZxid() > 0 ? State.IMPORTED : State.UNFOUNDED;
      return status.status().role().equals("unfounded") ? unfounded : State.FOUNDED;
    } catch (LostException | ProtocolException e) {
      return State.ABSENT;
    }
  }

  /**
   * Asks for the status without waiting. The future has null if no answer comes within the time.
   */
  CompletableFuture<byte @Nullable []> statusOf(int peer, Duration timeout) {
    return inquiries.peers().contains(peer)
        ? inquiries.ask(peer, new byte[0], timeout).exceptionally(late -> null)
        : CompletableFuture.completedFuture(null);
  }

  Optional<String> refusalOf(int peer) {
    return transport.refusalOf(peer);
  }

  /** Asks a server that {@link #stateOf} has just found in standby. */
  byte[] ask(int peer, byte[] question) throws LostException, InterruptedException {
    long losses = links.losses;
    if (!inquiries.peers().contains(peer)) {
      throw new LostException();
    }
    CompletableFuture<byte[]> answer = inquiries.ask(peer, question, ANSWER_TIMEOUT);
    while (links.losses == losses && !stops.getAsBoolean()) {
      try {
        return answer.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        continue;
      } catch (ExecutionException e) {
        break;
      }
    }
    throw new LostException();
  }

  @Override
  public void close() {
    transport.close();
    loops.close();
  }

  /** Ignores the messages of servers that have left the standby. */
  private static final class Links implements PeerInbox {
    /** Only the event loop writes these. */
    volatile long losses;

    volatile @Nullable Throwable failure;

    @Override
    public void linkUp(int peer) {}

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate")
    public void linkDown(int peer, String reason) {
      losses++;
    }

    @Override
    public void received(int peer, byte[] body) {}
  }
}
