package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.ExampleMessages;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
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
  public List<byte[]> seeds() {

    return Stream.concat(
            FuzzInput.randomSeeds(30, 40).stream(),
            valid.stream()
                .filter(body -> body.length < 256)
                .map(body -> FuzzInput.seed(body, 0, 2, body.length)))
        .toList();
  }

  @Override
  public long allocatedBytesMax() {
    return 64 << 20;
  }

  @Override
  public boolean run(FuzzInput input) {
    TestEnsemble ensemble = TestEnsemble.serving(1);
    TestServer server = ensemble.server(1);
    TestClient other = TestClient.open(ensemble, server);
    boolean session = !input.oneIn(4);
    TestClient hostile =
        session ? TestClient.open(ensemble, server) : new TestClient(ensemble, server);
    int sent = 0;
    long number = 1;
    for (int i = 0; i < MESSAGES_MAX && !hostile.isClosed(); i++) {
      ClientMessage message = message(input, number);
      if (message != null) {
        hostile.post(message);
        sent += message instanceof ClientMessage.EndLostSession ? 0 : 1; // it has no answer
        number += message instanceof ClientMessage.Write ? 1 : 0;
      }
      if (input.oneIn(2)) {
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
   * Returns the next valid write, an example message or the fuzzer's own. Returns null if that does
   * not decode.
   */
  private @Nullable ClientMessage message(FuzzInput input, long nextNumber) {
    try {
      byte[] body =
          switch (input.below(3)) {
            case 0 ->
                NativeCodec.encode(
                    new ClientMessage.Write(nextNumber, nextNumber, 0, input.pick(writes)));
            case 1 -> input.pick(valid);
            default -> input.take(input.below(256));
          };
      return NativeCodec.decodeClient(ByteBuffer.wrap(body));
    } catch (ProtocolException e) {
      return null;
    }
  }
}
