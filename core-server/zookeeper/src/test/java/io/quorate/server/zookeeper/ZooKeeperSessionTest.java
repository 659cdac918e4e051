package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.request.ServerView;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.Handshake;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: the session passes no message to the node that the node would refuse. Method: no socket,
 * and the test acts as the node.
 */
class ZooKeeperSessionTest {
  private final List<ClientMessage> delivered = new ArrayList<>();
  private final ZooKeeperSession session =
      new ZooKeeperSession(
          new ZooKeeperSession.Connection() {
            @Override
            public void deliver(ClientMessage message, int bytes) {
              delivered.add(message);
            }

            @Override
            public void send(byte[] frame) {}

            @Override
            public void decode(ByteBuffer frame, Consumer<ByteBuffer> decoder) {
              decoder.accept(frame);
            }

            @Override
            public void later(Runnable task) {
              task.run();
            }

            @Override
            public <T> void inspect(
                Duration delay, Function<ServerView, T> ask, Consumer<T> then) {}

            @Override
            public void sasl(byte[] token, Consumer<AuthRequests.SaslStep> done) {}

            @Override
            public void logIn(
                String scheme, byte[] credential, Consumer<AuthRequests.Login> done) {}

            @Override
            public void end() {}
          },
          false);

  private void receive(byte[] frame) {
    session.received(ByteBuffer.wrap(frame, Integer.BYTES, frame.length - Integer.BYTES).slice());
  }

  @BeforeEach
  void open() {
    receive(ClientFrames.encode(new Handshake.Hello(0, 5_000, 0, new byte[16], false)));
    session.heard(new ServerMessage.SessionOpened(7, new byte[16], 5_000, 7, 10, 1, 0));
    delivered.clear();
  }

  @Test
  void clientThatOnlyReads_isSaidToLive() {
    receive(ClientFrames.encode(1, new ZooKeeperRequest.Read(OpCode.EXISTS, "/", false)));
    session.keepAlive();
    assertThat(delivered).hasSize(2).last().isInstanceOf(ClientMessage.Ping.class);
    session.keepAlive();
    assertThat(delivered).as("it was silent since").hasSize(2);
  }

  @Test
  void clientThatEndsItsSession_isNotSaidToLive() {
    receive(ClientFrames.encode(1, new ZooKeeperRequest.Plain(OpCode.CLOSE_SESSION)));
    session.keepAlive();
    assertThat(delivered).hasSize(1).first().isInstanceOf(ClientMessage.CloseSession.class);
  }
}
