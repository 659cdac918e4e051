package io.quorate.server.sim;

import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.transport.client.Admission;
import io.quorate.server.transport.client.ConnectionRoom;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Simulates client connections as FIFO byte streams. Each direction can be blocked, and a server
 * can die without its clients noticing.
 */
final class ClientNetwork {
  /** The host of all clients. */
  static final String HOST = "127.0.0.1";

  private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();

  private final Scheduler scheduler;
  private final SimConfig config;
  private final Xoshiro256 random;
  private final Machine[] machines;
  private final List<Checker> checkers;
  private final List<Connection> connections = new ArrayList<>();
  private final long[] refusesUntil;
  private final Map<Integer, ConnectionRoom> rooms = new HashMap<>();
  private final int[][] toServer;
  private final int[][] toClient;
  private long nextId = 1;

  /** Receives the events of one client connection. */
  interface Listener {
    void opened();

    void received(byte[] bytes);

    void closed(String reason);
  }

  /** One connection, seen from both sides. */
  final class Connection implements ClientConnection {
    private final long id = nextId++;
    private final int client;
    private final int server;
    private final Listener listener;
    private final List<byte[]> queued = new ArrayList<>();
    private long serverIncarnation;
    private boolean serverOpen;

    /** Whether the node knows this connection. */
    private boolean opened;

    private Admission admission = Admission.SHED;
    private boolean clientOpen = true;
    private @Nullable Pipe up;
    private @Nullable Pipe down;

    /** The session that the server has bound to this connection, or 0. */
    private long session;

    Connection(int client, int server, Listener listener) {
      this.client = client;
      this.server = server;
      this.listener = listener;
    }

    private Machine machine() {
      return machines[server];
    }

    private boolean blockedUp() {
      return toServer[client][server] > 0;
    }

    private boolean blockedDown() {
      return toClient[client][server] > 0;
    }

    private long delay() {
      return random.around(config.networkDelayNanos());
    }

    /** The first packet arrives at the server. */
    private void dialled() {
      if (blockedUp() || blockedDown()) {
        return; // the packet is lost, and the client times out
      }
      if (!machine().isUp() || scheduler.now() < refusesUntil[server]) {
        scheduler.after(delay(), () -> endAtClient("connection refused"));
        return;
      }
      serverIncarnation = machine().incarnation();
      serverOpen = true;
      up =
          new Pipe(
              scheduler,
              this::delay,
              this::blockedUp,
              new Pipe.Sink() {
                @Override
                public void message(byte[] bytes) {
                  arrivedAtServer(bytes);
                }

                @Override
                public void end() {
                  endAtServer();
                }
              });
      down =
          new Pipe(
              scheduler,
              this::delay,
              this::blockedDown,
              new Pipe.Sink() {
                @Override
                public void message(byte[] bytes) {
                  if (clientOpen) {
                    listener.received(bytes);
                  }
                }

                @Override
                public void end() {
                  endAtClient("connection closed by server");
                }
              });
      admission = room().enter(ADDRESS);
      if (admission == Admission.ADMITTED) {
        open();
      }
      if (!clientOpen) {
        up.end(); // the client has already given up
        return;
      }
      scheduler.after(
          delay(),
          () -> {
            if (clientOpen) {
              listener.opened();
            }
          });
    }

    private ConnectionRoom room() {
      return rooms.computeIfAbsent(
          server, any -> new ConnectionRoom(machine().settings().nodeConfig().client()));
    }

    private void open() {
      opened = true;
      machine().process().clientOpened(this);
    }

    /**
     * Like the real transport, decides by the first message of a client that is beyond the limit.
     */
    private boolean admits(ClientMessage message) {
      if (!opened && admission.serves(message)) {
        scheduler.coverage().hit(CoveragePoint.RESERVE_USED);
        open();
      } else if (!opened) {
        send(new ServerMessage.Refused(ErrorCode.OVERLOADED, "too many connections"));
        close();
      }
      return opened;
    }

    private void arrivedAtServer(byte[] bytes) {
      if (!serverOpen || machine().incarnation() != serverIncarnation) {
        if (machine().isUp()) {
          endAtClient("connection reset by peer");
        }
        return;
      }
      try {
        ClientMessage message = NativeCodec.decodeClient(ByteBuffer.wrap(bytes));
        if (!admits(message)) {
          return;
        }
        if (message instanceof ClientMessage.AttachSession attach) {
          checkers.forEach(checker -> checker.attachArrived(this, attach.sessionId()));
        } else if (message instanceof ClientMessage.Write write && session != 0) {
          machine().process().writeArrived(session, write.number());
        } else if (message instanceof ClientMessage.EndLostSession end) {
          checkers.forEach(checker -> checker.givenUp(end.sessionId()));
        }
        machine().process().clientReceived(this, message);
      } catch (ProtocolException e) {
        if (client == MisbehavingClient.ID) {
          // Like the real transport, reject bad bytes before they reach the node.
          scheduler.coverage().hit(CoveragePoint.STRANGER_REFUSED);
          endAtServer();
          endAtClient("no legal message");
          return;
        }
        throw new Violation("Z13 OnlyLegalMessages", server, "client sent a bad one", e);
      }
    }

    private void endAtServer() {
      if (serverOpen) {
        serverOpen = false;
        queued.clear();
        if (machine().incarnation() == serverIncarnation) {
          room().leave(ADDRESS, admission);
          if (opened) {
            machine().process().clientClosed(this);
          }
        }
      }
    }

    private void endAtClient(String reason) {
      if (clientOpen) {
        clientOpen = false;
        connections.remove(this);
        listener.closed(reason);
        if (up != null) {
          up.end();
        }
      }
    }

    /** Sends bytes from the client to the server. */
    void sendToServer(byte[] bytes) {
      if (clientOpen && up != null) {
        up.send(bytes);
      }
    }

    /** Closes the client's side. The client receives no more events from this connection. */
    void closeByClient() {
      if (clientOpen) {
        clientOpen = false;
        connections.remove(this);
        if (up != null) {
          up.end();
        }
        if (down != null) {
          down.close();
        }
      }
    }

    boolean isOpenAtClient() {
      return clientOpen;
    }

    /** Whether the server has got the end of the connection, or has died since. */
    boolean hasEndedAtServer() {
      return !serverOpen || machine().incarnation() != serverIncarnation;
    }

    // --- the server's side

    @Override
    public long id() {
      return id;
    }

    @Override
    public String hostAddress() {
      return HOST;
    }

    @Override
    public String remoteAddress() {
      return "client-" + client;
    }

    @Override
    public void send(ServerMessage message) {
      machine().crashes().beforeEffect(serverIncarnation);
      if (message instanceof ServerMessage.SessionOpened opened) {
        session = opened.sessionId();
      } else if (message instanceof ServerMessage.SessionAttached attached) {
        session = attached.sessionId();
      } else if (message instanceof ServerMessage.Refused refused && session != 0) {
        checkers.forEach(checker -> checker.sentAway(this, session, refused.code()));
      } else if (message instanceof ServerMessage.Response response && session != 0) {
        for (Checker checker : checkers) {
          checker.responded(server, session, response);
        }
      }
      if (serverOpen) {
        queued.add(NativeCodec.encode(message));
      }
    }

    @Override
    public void taken(int bytes) {}

    @Override
    public boolean isListening() {
      return serverOpen;
    }

    @Override
    public void flush() {
      machine().crashes().beforeEffect(serverIncarnation);
      for (byte[] bytes : queued) {
        if (down != null) {
          down.send(bytes);
        }
      }
      queued.clear();
    }

    @Override
    public void close() {
      if (serverOpen) {
        flush();
        if (down != null) {
          down.end();
        }
        scheduler.after(0, this::endAtServer);
      }
    }
  }

  ClientNetwork(Scheduler scheduler, SimConfig config, Machine[] machines, List<Checker> checkers) {
    this.checkers = checkers;
    this.scheduler = scheduler;
    this.config = config;
    this.random = scheduler.random("net/clients");
    this.machines = machines;
    refusesUntil = new long[machines.length];
    toServer = new int[SimConfig.CLIENT_ID_BASE + 100][machines.length];
    toClient = new int[SimConfig.CLIENT_ID_BASE + 100][machines.length];
  }

  Connection connect(int client, int server, Listener listener) {
    Connection connection = new Connection(client, server, listener);
    connections.add(connection);
    scheduler.after(connection.delay(), connection::dialled);
    return connection;
  }

  /** Makes a server refuse connections for the given time. */
  void refuse(int server, long nanos) {
    refusesUntil[server] = scheduler.now() + nanos;
  }

  /** Handles the death of a server process. If {@code silently}, its clients are not notified. */
  void died(int server, boolean silently) {
    rooms.remove(server);
    for (Connection connection : List.copyOf(connections)) {
      if (connection.server == server && connection.serverOpen) {
        connection.serverOpen = false;
        connection.queued.clear();
        if (connection.down != null) {
          if (silently) {
            connection.down.dropNewest(random.below(connection.down.inFlight() + 1));
          } else {
            connection.down.end();
          }
        }
      }
    }
  }

  /** Breaks a connection. The newest messages in both directions may be lost. */
  void cut(Connection connection) {
    if (connection.up != null && connection.down != null) {
      connection.up.dropNewest(random.below(connection.up.inFlight() + 1));
      connection.down.dropNewest(random.below(connection.down.inFlight() + 1));
      connection.down.end();
      if (random.chance(1, 2)) {
        connection.up.end();
      }
    }
  }

  void block(int client, int server, boolean out, boolean in) {
    toServer[client][server] += out ? 1 : 0;
    toClient[client][server] += in ? 1 : 0;
  }

  void unblock(int client, int server, boolean out, boolean in) {
    toServer[client][server] -= out ? 1 : 0;
    toClient[client][server] -= in ? 1 : 0;
    for (Connection connection : List.copyOf(connections)) {
      if (connection.client == client && connection.server == server) {
        if (connection.up != null) {
          connection.up.pump();
        }
        if (connection.down != null) {
          connection.down.pump();
        }
      }
    }
  }
}
