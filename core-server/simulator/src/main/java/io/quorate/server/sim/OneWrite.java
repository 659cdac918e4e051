package io.quorate.server.sim;

import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A session of an operator that sends one write. It does not try again. */
final class OneWrite implements ClientNetwork.Listener {
  private final Simulation simulation;
  private final int client;
  private final ClientNetwork.Connection connection;
  private @Nullable WriteOp op;
  private boolean hasSession;

  OneWrite(Simulation simulation, int client, int server) {
    this.simulation = simulation;
    this.client = client;
    connection = simulation.clientNetwork().connect(client, server, this);
    simulation.scheduler().after(SimConfig.SECOND, connection::closeByClient);
  }

  /** Sends the write as soon as the session is open. */
  void write(WriteOp next) {
    op = next;
    writeIfReady();
  }

  private void writeIfReady() {
    if (hasSession && op != null) {
      send(new ClientMessage.Write(1, 1, 0, op));
    }
  }

  @Override
  public void opened() {
    send(new ClientMessage.OpenSession(simulation.timeoutNanos() / SimConfig.MILLI, "operator"));
  }

  @Override
  public void received(byte[] bytes) {
    try {
      if (NativeCodec.decodeServer(ByteBuffer.wrap(bytes)) instanceof ServerMessage.SessionOpened) {
        hasSession = true;
        writeIfReady();
      }
    } catch (ProtocolException e) {
      throw new Violation("Z13 OnlyLegalMessages", client, e.getMessage(), e);
    }
  }

  private void send(ClientMessage message) {
    connection.sendToServer(NativeCodec.encode(message));
  }

  @Override
  public void closed(String reason) {}
}
