package io.quorate.samples.benchmark;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the minimum work for a replicated write on this machine. Three processes write the bytes
 * of each request to a file. The leader answers when two of them have synced it. All requests that
 * arrive during a sync share the next one.
 *
 * <p>Nothing is decoded, checked or kept in memory. A real service does all this as well, so it is
 * slower.
 */
final class LimitMain {
  private static final int FOLLOWERS = 2;
  private static final int BATCH_BYTES = 1 << 20;
  private static final long FILE_BYTES = 32L << 20;

  private final FileChannel file;
  private long position;

  private LimitMain(FileChannel file) throws IOException {
    this.file = file;
    ByteBuffer zeros = ByteBuffer.allocate(BATCH_BYTES);
    for (long at = 0; at < FILE_BYTES; at += BATCH_BYTES) {
      file.write(zeros.clear(), at);
    }
    file.force(true);
  }

  /**
   * Runs one of the three processes.
   *
   * @param args the file to write, the host and the port at which the followers reach the leader,
   *     and the port for clients. A follower has no port for clients.
   */
  public static void main(String... args) throws IOException, InterruptedException {
    ReferenceServerMain.endWithInput();
    try (FileChannel file =
        FileChannel.open(Path.of(args[0]), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      LimitMain limit = new LimitMain(file);
      int port = Integer.parseInt(args[2]);
      if (args.length == 3) {
        limit.follow(connect(args[1], port));
      } else {
        limit.new Leader(accept(port)).serve(listen(Integer.parseInt(args[3])));
      }
    }
  }

  private void log(ByteBuffer batch) throws IOException {
    position = position + batch.remaining() > FILE_BYTES ? 0 : position;
    position += file.write(batch, position);
    file.force(false);
  }

  private void follow(SocketChannel leader) throws IOException {
    ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_BYTES);
    ByteBuffer done = ByteBuffer.allocate(1);
    while (true) {
      readFully(leader, length.clear());
      readFully(leader, batch.clear().limit(length.getInt(0)));
      log(batch.flip());
      leader.write(done.clear());
    }
  }

  private static final class Client {
    final SocketChannel channel;
    final ByteBuffer in = ByteBuffer.allocateDirect(1 << 16);

    /** Requests in the batch that is collected, and in the one that is written. */
    int collected;

    int underWay;

    Client(SocketChannel channel) {
      this.channel = channel;
    }
  }

  private final class Leader {
    /** One answer in ZooKeeper's protocol: its length, and 16 bytes that say there is no error. */
    private static final int ANSWER_BYTES = 20;

    private final List<SocketChannel> followers;
    private final List<Client> clients = new ArrayList<>();
    private final Selector selector = Selector.open();
    private final ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_BYTES).position(Integer.BYTES);
    private final ByteBuffer answers = ByteBuffer.allocateDirect(1 << 16);
    private final ByteBuffer done = ByteBuffer.allocate(FOLLOWERS);
    private final long[] synced = new long[FOLLOWERS];
    private long sent;

    Leader(List<SocketChannel> followers) throws IOException {
      this.followers = followers;
      for (SocketChannel each : followers) {
        each.configureBlocking(false);
        each.register(selector, SelectionKey.OP_READ);
      }
      while (answers.remaining() >= ANSWER_BYTES) {
        answers.putInt(ANSWER_BYTES - Integer.BYTES).put(new byte[ANSWER_BYTES - Integer.BYTES]);
      }
    }

    void serve(ServerSocketChannel listening) throws IOException {
      listening.configureBlocking(false);
      listening.register(selector, SelectionKey.OP_ACCEPT);
      while (true) {
        selector.select();
        for (SelectionKey key : selector.selectedKeys()) {
          if (key.isAcceptable()) {
            Client client = new Client(listening.accept());
            client.channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            client.channel.configureBlocking(false);
            client.channel.register(selector, SelectionKey.OP_READ, client);
            clients.add(client);
          } else if (key.attachment() instanceof Client client) {
            collect(client);
          } else {
            SocketChannel follower = (SocketChannel) key.channel();
            synced[followers.indexOf(follower)] += follower.read(done.clear());
          }
        }
        selector.selectedKeys().clear();
        if (Math.max(synced[0], synced[1]) == sent) {
          answer();
          if (batch.position() > Integer.BYTES) {
            replicate();
          }
        }
      }
    }

    /** Adds the whole requests that have arrived to the batch. */
    private void collect(Client client) throws IOException {
      if (client.channel.read(client.in) < 0) {
        client.channel.close();
        clients.remove(client);
        return;
      }
      ByteBuffer in = client.in.flip();
      int end = 0;
      while (in.limit() - end >= Integer.BYTES
          && in.limit() - end >= Integer.BYTES + in.getInt(end)) {
        end += Integer.BYTES + in.getInt(end);
        client.collected++;
      }
      batch.put(in.slice(0, end));
      in.position(end).compact();
    }

    private void answer() throws IOException {
      for (Client client : clients) {
        if (client.underWay > 0) {
          writeFully(client.channel, answers.clear().limit(client.underWay * ANSWER_BYTES));
          client.underWay = 0;
        }
      }
    }

    private void replicate() throws IOException {
      batch.putInt(0, batch.position() - Integer.BYTES).flip();
      for (SocketChannel follower : followers) {
        writeFully(follower, batch.rewind());
      }
      sent++;
      log(batch.position(Integer.BYTES));
      batch.clear().position(Integer.BYTES);
      for (Client client : clients) {
        client.underWay = client.collected;
        client.collected = 0;
      }
    }
  }

  // ---- sockets

  private static ServerSocketChannel listen(int port) throws IOException {
    return ServerSocketChannel.open()
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  private static List<SocketChannel> accept(int port) throws IOException {
    List<SocketChannel> followers = new ArrayList<>();
    try (ServerSocketChannel listening = listen(port)) {
      while (followers.size() < FOLLOWERS) {
        SocketChannel follower = listening.accept();
        follower.setOption(StandardSocketOptions.TCP_NODELAY, true);
        followers.add(follower);
      }
    }
    return followers;
  }

  /** Connects to the leader when it listens. */
  private static SocketChannel connect(String host, int port)
      throws IOException, InterruptedException {
    while (true) {
      try {
        SocketChannel channel = SocketChannel.open(new InetSocketAddress(host, port));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        return channel;
      } catch (ConnectException e) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      }
    }
  }

  private static void readFully(SocketChannel channel, ByteBuffer into) throws IOException {
    while (into.hasRemaining()) {
      if (channel.read(into) < 0) {
        throw new EOFException("the leader ended");
      }
    }
  }

  private static void writeFully(SocketChannel channel, ByteBuffer from) throws IOException {
    while (from.hasRemaining()) {
      channel.write(from);
    }
  }
}
