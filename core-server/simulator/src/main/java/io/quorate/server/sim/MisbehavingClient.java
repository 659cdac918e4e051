package io.quorate.server.sim;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;

/**
 * A client that violates the protocol: it sends messages out of order, with wrong numbers or with
 * corrupted bytes. A server must answer or close the connection, and keep running. Writes that it
 * accepts are logged like any others.
 */
final class MisbehavingClient implements ClientNetwork.Listener {
  static final int ID = SimConfig.CLIENT_ID_BASE + 99;

  private static final String PATH = "/stranger";

  private final Scheduler scheduler;
  private final long timeoutMillis;
  private final Xoshiro256 random;
  private final ClientNetwork.Connection connection;
  private long sessionId;
  private byte[] secret = new byte[16];
  private long number = 1;
  private int left;

  MisbehavingClient(
      Scheduler scheduler,
      ClientNetwork network,
      int server,
      long timeoutMillis,
      Xoshiro256 random) {
    this.timeoutMillis = timeoutMillis;
    this.scheduler = scheduler;
    this.random = random;
    left = (int) random.between(1, 30);
    connection = network.connect(ID, server, this);
  }

  @Override
  public void opened() {
    if (random.chance(4, 5)) {
      // Send this message uncorrupted, so that the session expires no later than the others.
      connection.sendToServer(
          NativeCodec.encode(
              new ClientMessage.OpenSession(random.between(0, timeoutMillis), "stranger")));
    }
    babble();
  }

  private void babble() {
    if (left-- > 0) {
      send(any());
      scheduler.after(random.around(3 * SimConfig.MILLI), this::babble);
    } else {
      scheduler.after(random.around(SimConfig.SECOND), connection::closeByClient);
    }
  }

  private void send(ClientMessage message) {
    byte[] bytes = NativeCodec.encode(message);
    if (random.chance(1, 4)) {
      for (int i = random.below(3); i >= 0 && bytes.length > 0; i--) {
        bytes[random.below(bytes.length)] ^= (byte) (1 << random.below(8));
      }
    }
    connection.sendToServer(bytes);
  }

  private long oddNumber() {
    return switch (random.below(6)) {
      case 0 -> -1;
      case 1 -> Long.MAX_VALUE;
      case 2 -> Long.MIN_VALUE;
      case 3 -> 0;
      default -> number++;
    };
  }

  private ClientMessage any() {
    long xid = number++;
    return switch (random.below(12)) {
      case 0 -> new ClientMessage.AttachSession(sessionId, secret, oddNumber());
      case 1 -> new ClientMessage.CloseSession(xid);
      case 2 -> new ClientMessage.Ping(oddNumber(), oddNumber());
      case 3, 4 ->
          new ClientMessage.Write(
              xid,
              oddNumber(),
              random.chance(1, 2) ? 0 : oddNumber(),
              new WriteOp.Create(PATH, new byte[0], CreateMode.EPHEMERAL));
      case 5 ->
          new ClientMessage.Write(
              xid, number, 0, new WriteOp.Multi(List.of(new WriteOp.Delete(PATH, -7))));
      case 6 -> new ClientMessage.Read(xid, new ReadOp.Get(PATH), oddNumber(), random.chance(1, 2));
      case 7 -> new ClientMessage.Sync(oddNumber());
      case 8 -> new ClientMessage.AddWatch(xid, oddNumber(), PATH, WatchKind.PERSISTENT_RECURSIVE);
      case 9 -> new ClientMessage.RemoveWatch(xid, oddNumber());
      case 10 ->
          new ClientMessage.ResumeWatches(
              xid,
              oddNumber(),
              List.of(new ClientMessage.Registration(oddNumber(), PATH, WatchKind.DATA)));
      default -> new ClientMessage.StatusQuery(xid, OptionalInt.empty());
    };
  }

  @Override
  public void received(byte[] bytes) {
    try {
      if (NativeCodec.decodeServer(ByteBuffer.wrap(bytes))
          instanceof ServerMessage.SessionOpened opened) {
        sessionId = opened.sessionId();
        secret = opened.secret();
      }
    } catch (ProtocolException e) {
      throw new Violation("Z13 OnlyLegalMessages", ID, e.getMessage(), e);
    }
  }

  @Override
  public void closed(String reason) {
    left = 0;
  }
}
