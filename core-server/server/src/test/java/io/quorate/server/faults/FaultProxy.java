package io.quorate.server.faults;

import io.quorate.protocol.Framing;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A proxy between clients and a server that decodes their messages. It can inject a fault at the
 * n-th message of a given kind. Thread-safe.
 */
public final class FaultProxy implements AutoCloseable {
  /** The fault that is applied to a message. */
  public enum Verb {
    /** The request is dropped and the connection is closed. */
    DROP_REQUEST,
    /** The server executes the request, but the reply is dropped and the connection is closed. */
    DROP_REPLY,
    /** The reply and all later ones are held back until {@link Fault#release}. */
    DELAY_REPLY,
    /** The request is forwarded, and another connection attaches the same session. */
    DUPLICATE_CONNECT,
    /** The request and all later traffic are dropped, in both directions and on all connections. */
    BLACKHOLE,
    /** The request is forwarded, and the connection is closed at once. */
    RESET
  }

  /** A scheduled fault. It happens once. */
  public static final class Fault {
    private final Predicate<ClientMessage> which;
    private final Verb verb;
    private final CompletableFuture<Void> happened = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private int left;
    private volatile boolean refuses;

    private Fault(Predicate<ClientMessage> which, int occurrence, Verb verb) {
      this.which = which;
      this.left = occurrence;
      this.verb = verb;
    }

    /**
     * Also refuses new connections from the fault until {@link FaultProxy#heal}, so that the client
     * cannot resend the message earlier.
     */
    public Fault andRefuse() {
      refuses = true;
      return this;
    }

    public boolean hasHappened() {
      return happened.isDone();
    }

    public void release() {
      released.complete(null);
    }
  }

  private final ServerSocket listener;
  private final String server;
  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final List<Fault> faults = new ArrayList<>();
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();
  private final AtomicLong writes = new AtomicLong();

  /** The xid of the newest write of each session. */
  private final Map<Long, Long> newestWrites = new ConcurrentHashMap<>();

  private final AtomicLong events = new AtomicLong();
  private final AtomicLong accepted = new AtomicLong();
  private volatile boolean refuses;
  private volatile boolean vanishes;

  /** Creates a proxy for the server at {@code "host:port"}. */
  public FaultProxy(String server) throws IOException {
    this.server = server;
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    run("accept", this::accept);
  }

  /** The address that clients connect to. */
  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** Applies {@code verb} to the {@code occurrence}-th matching message from now. */
  public Fault on(Predicate<ClientMessage> which, int occurrence, Verb verb) {
    Fault fault = new Fault(which, occurrence, verb);
    synchronized (faults) {
      faults.add(fault);
    }
    return fault;
  }

  public static boolean isWrite(ClientMessage message) {
    return message instanceof ClientMessage.Write;
  }

  public static boolean isSync(ClientMessage message) {
    return message instanceof ClientMessage.Sync;
  }

  /** Closes all connections, as a dying server would. New connections work. */
  public void reset() {
    connections.forEach(Connection::end);
  }

  /** Closes all connections and refuses new ones until {@link #heal}. */
  public void refuse() {
    refuses = true;
    reset();
  }

  /** Silently drops all traffic until {@link #heal}. */
  public void blackhole() {
    vanishes = true;
  }

  public void heal() {
    if (vanishes) {
      reset(); // a connection that has lost bytes is unusable
    }
    vanishes = false;
    refuses = false;
  }

  /** The number of requests so far, without pings. */
  public long requests() {
    return requests.get();
  }

  public long reads() {
    return reads.get();
  }

  /** Writes so far. One that is sent again after a reconnect counts once. */
  public long writes() {
    return writes.get();
  }

  /** The number of watch events so far. */
  public long events() {
    return events.get();
  }

  public long accepted() {
    return accepted.get();
  }

  private void run(String name, SocketThread work) {
    threads.add(SocketThread.start("fault proxy " + name, work));
  }

  private void accept() throws IOException {
    while (true) {
      Socket client = listener.accept();
      accepted.incrementAndGet();
      if (refuses) {
        client.close();
        continue;
      }
      Socket connected;
      try {
        connected = connect();
      } catch (IOException unreachable) {
        client.close();
        continue;
      }
      Connection connection = new Connection(client, connected);
      connections.add(connection);
      run("to server", connection::up);
      run("to client", connection::down);
    }
  }

  private Socket connect() throws IOException {
    int colon = server.lastIndexOf(':');
    return new Socket(server.substring(0, colon), Integer.parseInt(server.substring(colon + 1)));
  }

  /** Returns the fault that is due at this message, if there is one. */
  private @Nullable Fault due(ClientMessage message) {
    synchronized (faults) {
      for (Fault fault : faults) {
        if (fault.left > 0 && fault.which.test(message)) {
          fault.left--;
          if (fault.left == 0) {
            return fault;
          }
        }
      }
    }
    return null;
  }

  private void happens(Fault fault) {
    if (fault.refuses) {
      refuses = true;
    }
    fault.happened.complete(null);
  }

  private boolean isNew(ClientMessage.Write write, ClientMessage.@Nullable AttachSession session) {
    long id = session == null ? 0 : session.sessionId();
    Long newest = newestWrites.get(id);
    newestWrites.merge(id, write.xid(), Math::max);
    return newest == null || write.xid() > newest;
  }

  private void count(ClientMessage message, ClientMessage.@Nullable AttachSession session) {
    if (message instanceof ClientMessage.Ping) {
      return;
    }
    requests.incrementAndGet();
    if (message instanceof ClientMessage.Read) {
      reads.incrementAndGet();
    } else if (message instanceof ClientMessage.Write write && isNew(write, session)) {
      writes.incrementAndGet();
    }
  }

  private static long xid(ClientMessage message) {
    if (message instanceof ClientMessage.Write write) {
      return write.xid();
    } else if (message instanceof ClientMessage.Read read) {
      return read.xid();
    } else if (message instanceof ClientMessage.Sync sync) {
      return sync.xid();
    } else if (message instanceof ClientMessage.AddWatch add) {
      return add.xid();
    }
    throw new IllegalArgumentException("no reply to wait for: " + message);
  }

  /** A client connection and the matching connection to the server. */
  private final class Connection {
    private final Socket client;
    private final Socket server;
    private volatile @Nullable Fault reply;
    private volatile long replyXid;
    private volatile ClientMessage.@Nullable AttachSession attach;

    Connection(Socket client, Socket server) {
      this.client = client;
      this.server = server;
    }

    void end() {
      connections.remove(this);
      quietly(client);
      quietly(server);
    }

    void up() throws IOException {
      try {
        DataInputStream in = new DataInputStream(client.getInputStream());
        DataOutputStream out = new DataOutputStream(server.getOutputStream());
        out.write(in.readNBytes(Framing.MAGIC_BYTES));
        while (true) {
          byte[] body = frame(in);
          ClientMessage message = NativeCodec.decodeClient(ByteBuffer.wrap(body));
          if (message instanceof ClientMessage.AttachSession attaching) {
            attach = attaching;
          }
          count(message, attach);
          Fault fault = due(message);
          if (fault != null && !begins(fault, message)) {
            return;
          }
          if (!vanishes) {
            write(out, body);
          }
          if (fault != null && fault.verb == Verb.RESET) {
            return;
          }
        }
      } catch (ProtocolException e) {
        throw new IOException(e);
      } finally {
        close();
      }
    }

    /** Starts the fault. Returns whether the message is forwarded to the server. */
    private boolean begins(Fault fault, ClientMessage message) throws IOException {
      switch (fault.verb) {
        case DROP_REQUEST -> {
          happens(fault);
          return false;
        }
        case DROP_REPLY, DELAY_REPLY -> {
          replyXid = xid(message);
          reply = fault;
        }
        case DUPLICATE_CONNECT -> {
          ClientMessage.AttachSession known = attach;
          if (known == null) {
            throw new IOException("no session yet");
          }
          Socket second = connect();
          DataOutputStream out = new DataOutputStream(second.getOutputStream());
          out.write(Framing.magic());
          write(out, NativeCodec.encode(known));
          Connection other = new Connection(second, second);
          connections.add(other);
          fault.happened.complete(null);
        }
        case BLACKHOLE -> {
          vanishes = true;
          fault.happened.complete(null);
        }
        // Complete before forwarding, because the reply may reach the client before this thread
        // continues.
        case RESET -> fault.happened.complete(null);
      }
      return true;
    }

    void down() throws IOException {
      try {
        DataInputStream in = new DataInputStream(server.getInputStream());
        DataOutputStream out = new DataOutputStream(client.getOutputStream());
        while (true) {
          byte[] body = frame(in);
          ServerMessage message = NativeCodec.decodeServer(ByteBuffer.wrap(body));
          if (message instanceof ServerMessage.SessionOpened opened) {
            attach =
                new ClientMessage.AttachSession(opened.sessionId(), opened.secret(), opened.zxid());
          } else if (message instanceof ServerMessage.Events told) {
            events.addAndGet(told.fired().size());
          }
          Fault fault = reply;
          if (fault != null
              && message instanceof ServerMessage.Response response
              && response.xid() == replyXid) {
            reply = null;
            happens(fault);
            if (fault.verb == Verb.DROP_REPLY) {
              return;
            }
            fault.released.join();
          }
          if (!vanishes) {
            write(out, body);
          }
        }
      } catch (ProtocolException e) {
        throw new IOException(e);
      } finally {
        close();
      }
    }

    /** Like a cut cable, a blackhole also hides that the other side has closed the connection. */
    private void close() {
      if (!vanishes) {
        end();
      }
    }
  }

  private static byte[] frame(DataInputStream in) throws IOException {
    byte[] body = new byte[in.readInt()];
    in.readFully(body);
    return body;
  }

  private static void write(DataOutputStream out, byte[] body) throws IOException {
    byte[] frame =
        ByteBuffer.allocate(Framing.LENGTH_BYTES + body.length)
            .putInt(body.length)
            .put(body)
            .array();
    out.write(frame);
  }

  private static void quietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      return; // treat it as closed
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    vanishes = false;
    synchronized (faults) {
      faults.forEach(Fault::release);
    }
    reset();
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }
}
