package io.quorate.server.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Goal: no client waits for the requests of another one, and no message is forgotten. */
final class RequestQueueTest {
  private static final long END = -1;

  private final RequestQueue queue =
      new RequestQueue(client -> false, request -> 0, () -> true, request -> 0, () -> true);

  /** A client that may or may not read its answers. */
  private static final class Reader implements ClientConnection {
    private final long id;
    boolean takesMore = true;

    Reader(long id) {
      this.id = id;
    }

    @Override
    public long id() {
      return id;
    }

    @Override
    public boolean takesMore() {
      return takesMore;
    }

    @Override
    public String remoteAddress() {
      return "";
    }

    @Override
    public String hostAddress() {
      return "";
    }

    @Override
    public void taken(int bytes) {}

    @Override
    public void send(ServerMessage message) {}

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }

  private Reader connect(long id) {
    Reader client = new Reader(id);
    queue.open(client);
    return client;
  }

  private void send(Reader client, long xid) {
    add(client, new ClientMessage.Sync(xid));
  }

  private void add(Reader client, ClientMessage message) {
    queue.add(new RequestQueue.Request(client, message, 1, 0));
  }

  /** The xids of all messages that may be handled; {@link #END} for the end of a connection. */
  private List<Long> handled() {
    List<Long> handled = new ArrayList<>();
    for (RequestQueue.Request next = queue.next(); next != null; next = queue.next()) {
      if (next.message() instanceof ClientMessage.Ping ping) {
        handled.add(ping.pingId());
      } else {
        handled.add(next.message() instanceof ClientMessage.Sync sync ? sync.xid() : END);
      }
    }
    assertThat(queue.isEmpty()).isTrue();
    return handled;
  }

  @Test
  void clientWithManyMessages_letsOthersPass_andKeepsItsOrder() {
    Reader greedy = connect(1);
    Reader modest = connect(2);
    LongStream.range(0, 100).forEach(xid -> send(greedy, xid));
    send(modest, 1_000);

    List<Long> order = handled();

    assertThat(order.indexOf(1_000L)).isEqualTo(RequestQueue.CLIENTS_TURN);
    order.remove(1_000L);
    assertThat(order).isEqualTo(LongStream.range(0, 100).boxed().toList());
  }

  @Test
  void ping_overtakesEverything() {
    Reader client = connect(1);
    send(client, 1);
    add(client, new ClientMessage.Ping(2, 0));

    assertThat(handled()).containsExactly(2L, 1L);
  }

  @Test
  void clientThatDoesNotRead_isSkippedUntilItDoes() {
    Reader slow = connect(1);
    send(slow, 1);
    send(slow, 2);
    slow.takesMore = false;
    assertThat(handled()).isEmpty();

    slow.takesMore = true;
    assertThat(queue.resume(slow)).isTrue();
    assertThat(handled()).containsExactly(1L, 2L);
    assertThat(queue.resume(slow)).isFalse();
  }

  @Test
  void closedConnection_endsAfterItsMessages_evenIfItsClientDidNotRead() {
    Reader slow = connect(1);
    send(slow, 1);
    slow.takesMore = false;
    assertThat(handled()).isEmpty();

    slow.takesMore = true; // the client no longer reads
    queue.close(slow);
    send(slow, 2);

    assertThat(handled()).containsExactly(1L, END);
  }

  @Test
  void largeRequestsThatCannotWait_leaveRoomForTheLargeAnswersOfOthers() {
    long[] expectedBytes = {0};
    RequestQueue gated =
        new RequestQueue(
            client -> false,
            request -> 1 << 20,
            () -> expectedBytes[0] < 8 << 20,
            request -> 0,
            () -> true);
    Reader writer = new Reader(1);
    Reader bystander = new Reader(2);
    gated.open(writer);
    gated.open(bystander);
    for (int xid = 1; xid <= 20; xid++) { // none of them is answered
      gated.add(new RequestQueue.Request(writer, new ClientMessage.Sync(xid), 200_000, 0));
      assertThat(gated.next()).isNotNull();
      expectedBytes[0] += gated.largeAnswerBytes();
      gated.endTurn();
    }

    RequestQueue.Request read =
        new RequestQueue.Request(bystander, new ClientMessage.Sync(1), 1, 0);
    gated.add(read);

    assertThat(gated.next()).isEqualTo(read);
  }
}
