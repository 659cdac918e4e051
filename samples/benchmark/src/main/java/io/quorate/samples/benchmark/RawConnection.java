package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A session in ZooKeeper's protocol, without a client library. */
final class RawConnection implements AutoCloseable {
  private static final int CREATE = 1;
  private static final int DELETE = 2;
  private static final int GET_DATA = 4;
  private static final int SET_DATA = 5;
  private static final int CLOSE_SESSION = -11;

  /**
   * An access control list that allows everything to everyone, and the flags of a persistent znode.
   */
  private static final byte[] OPEN =
      ByteBuffer.allocate(35)
          .putInt(1)
          .putInt(31)
          .putInt(5)
          .put("world".getBytes(UTF_8))
          .putInt(6)
          .put("anyone".getBytes(UTF_8))
          .putInt(0)
          .array();

  private static final int NO_NODE = -101;
  private static final int SESSION_TIMEOUT_MILLIS = 30_000;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final SocketChannel channel;
  private final ByteChannel stream;
  private final ByteBuffer out = ByteBuffer.allocateDirect(1 << 16);
  private final ByteBuffer in = ByteBuffer.allocateDirect(1 << 16);

  /** The send times of the unanswered requests, as a ring buffer. */
  private final long[] sentNanos;

  private int sent;
  private int unanswered;
  private int missing;

  private RawConnection(SocketChannel channel, int inFlight) throws IOException {
    this.channel = channel;
    this.stream = TlsChannel.on(channel);
    sentNanos = new long[inFlight];
  }

  static InetSocketAddress parse(String address) {
    int colon = address.lastIndexOf(':');
    return new InetSocketAddress(
        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
  }

  static boolean isLeader(String address) throws IOException {
    InetSocketAddress server = parse(address);
    try (Socket socket = new Socket(server.getAddress(), server.getPort())) {
      socket.getOutputStream().write("srvr".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8).contains("Mode: leader");
    }
  }

  /** Opens a session, and waits until the server serves clients. */
  static RawConnection open(String address, int inFlight) throws IOException, InterruptedException {
    InetSocketAddress server = parse(address);
    long start = System.nanoTime();
    while (true) {
      SocketChannel channel = SocketChannel.open();
      try {
        channel.connect(server);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        RawConnection connection = new RawConnection(channel, inFlight);
        connection.openSession();
        return connection;
      } catch (IOException e) { // A server that does not serve yet refuses or closes connections.
        channel.close();
        if (System.nanoTime() - start > TIMEOUT_NANOS) {
          throw new IOException(address + " does not serve clients", e);
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }
  }

  private void openSession() throws IOException {
    out.putInt(44).putInt(0).putLong(0).putInt(SESSION_TIMEOUT_MILLIS).putLong(0);
    out.putInt(16).put(new byte[16]);
    flush();
    while (!hasAnswer()) {
      read();
    }
    in.clear();
  }

  // ---- requests

  void read(byte[] path) {
    int start = begin(GET_DATA);
    put(path);
    out.put((byte) 0); // no watch
    end(start);
  }

  void write(byte[] path, byte[] data) {
    int start = begin(SET_DATA);
    put(path);
    put(data);
    out.putInt(-1); // any version
    end(start);
  }

  void create(byte[] path, byte[] data) {
    int start = begin(CREATE);
    put(path);
    put(data);
    out.put(OPEN);
    end(start);
  }

  void delete(byte[] path) {
    int start = begin(DELETE);
    put(path);
    out.putInt(-1); // any version
    end(start);
  }

  private int begin(int type) {
    sentNanos[sent % sentNanos.length] = System.nanoTime();
    sent++;
    unanswered++;
    int start = out.position();
    out.putInt(0).putInt(sent).putInt(type);
    return start;
  }

  private void end(int start) {
    out.putInt(start, out.position() - start - Integer.BYTES);
  }

  private void put(byte[] bytes) {
    out.putInt(bytes.length).put(bytes);
  }

  // ---- both directions

  void register(Selector selector) throws IOException {
    channel.configureBlocking(false);
    channel.register(selector, SelectionKey.OP_READ, this);
  }

  /** Sends requests until enough are in flight. Returns false if none is. */
  boolean send(RawLoad.Requests requests) throws IOException {
    while (unanswered < sentNanos.length && requests.next(this)) {
      // Each call adds a request.
    }
    flush();
    return unanswered > 0;
  }

  /** The requests in flight fit into the buffer of the socket. */
  private void flush() throws IOException {
    out.flip();
    while (out.hasRemaining()) {
      stream.write(out);
    }
    out.clear();
  }

  /** Reads the answers that have arrived. */
  void receive(Recorder recorder) throws IOException {
    read();
    long now = System.nanoTime();
    in.flip();
    while (in.remaining() >= Integer.BYTES
        && in.remaining() >= Integer.BYTES + in.getInt(in.position())) {
      int answer = in.position() + Integer.BYTES;
      int error = in.getInt(answer + Integer.BYTES + Long.BYTES);
      if (error == NO_NODE) {
        missing++;
      } else if (error != 0) {
        throw new IOException("a server answered with error " + error);
      }
      recorder.add(sentNanos[(sent - unanswered) % sentNanos.length], now);
      unanswered--;
      in.position(answer + in.getInt(in.position()));
    }
    in.compact();
  }

  private boolean hasAnswer() {
    return in.position() >= Integer.BYTES && in.position() >= Integer.BYTES + in.getInt(0);
  }

  private void read() throws IOException {
    if (stream.read(in) < 0) {
      throw new EOFException("the server closed the connection");
    }
  }

  /** Returns how many znodes the server did not have. */
  int missing() {
    return missing;
  }

  /** Ends the session, so that the next round does not share the servers with it. */
  @Override
  public void close() throws IOException {
    try (channel) {
      if (unanswered == 0) {
        channel.configureBlocking(true);
        end(begin(CLOSE_SESSION));
        flush();
        receive(new Recorder());
      }
    }
  }
}
