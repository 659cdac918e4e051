package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.ExampleMessages;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.fuzz.Damage;
import io.quorate.server.fuzz.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends arbitrary messages in any order to a working server, with or without a session. The server
 * must answer each message or refuse the connection, and must still serve another client.
 */
public final class HostileClientTarget implements FuzzTarget {
  private static final int MESSAGES_MAX = 6;

  private final List<byte[]> valid = ExampleMessages.ofClients().map(NativeCodec::encode).toList();

  private final List<WriteOp> writes =
      List.of(
          TestClient.create("/a", "x"),
          TestClient.createEphemeral("/a/b"),
          TestClient.set("/a", "y"),
          new WriteOp.Delete("/a", WriteOp.ANY_VERSION));

  @Override
  public String name() {
    return "hostile-client";
  }

  @Override
  public int casesInBuild() {
    return 100;
  }

  @Override
  public long allocatedBytesMax() {
    return 64 << 20;
  }

  @Override
  public boolean run(Damage damage) {
    TestEnsemble ensemble = TestEnsemble.serving(1);
    TestServer server = ensemble.server(1);
    TestClient other = TestClient.open(ensemble, server);
    boolean session = damage.random().nextInt(4) > 0;
    TestClient hostile =
        session ? TestClient.open(ensemble, server) : new TestClient(ensemble, server);
    int sent = 0;
    long number = 1;
    for (int i = 0; i < MESSAGES_MAX && !hostile.isClosed(); i++) {
      ClientMessage message = message(damage, number);
      if (message != null) {
        hostile.post(message);
        sent += message instanceof ClientMessage.EndLostSession ? 0 : 1; // it has no answer
        number += message instanceof ClientMessage.Write ? 1 : 0;
      }
      if (damage.random().nextBoolean()) {
        ensemble.settle();
      }
    }
    ensemble.run(50);
    assertThat(server.stops).isEmpty();
    assertThat(server.isUp()).isTrue();
    boolean refused = !hostile.all(ServerMessage.Refused.class).isEmpty();
    if (!refused && !hostile.isClosed()) {
      int answers = hostile.received.size() - hostile.all(ServerMessage.Events.class).size();
      assertThat(answers - (session ? 1 : 0)).as("answers, %s", hostile.received).isEqualTo(sent);
    }
    long xid = other.write(TestClient.create("/still-here", ""));
    ensemble.settle();
    assertThat(other.result(xid)).isInstanceOf(OpResult.Created.class);
    return !refused;
  }

  /**
   * Returns the next valid write, an example message or a damaged one. Returns null if the damaged
   * one does not decode.
   */
  private @Nullable ClientMessage message(Damage damage, long nextNumber) {
    try {
      byte[] usual =
          NativeCodec.encode(
              new ClientMessage.Write(nextNumber, nextNumber, 0, damage.pick(writes)));
      byte[] body =
          switch (damage.random().nextInt(4)) {
            case 0 -> usual;
            case 1 -> damage.pick(valid);
            case 2 -> damage.of(usual, valid);
            default -> damage.of(valid);
          };
      return NativeCodec.decodeClient(ByteBuffer.wrap(body));
    } catch (ProtocolException e) {
      return null;
    }
  }

  @Override
  public String toString() {
    return name();
  }
}
