package io.quorate.server.process;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;

/**
 * A socket that speaks ZooKeeper's protocol but may break its rules, for example by not reading or
 * not finishing a frame.
 */
final class RawZooKeeper implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 20_000;

  /** Small, so that most of an unread answer stays at the server. */
  private static final int RECEIVE_BYTES = 4 << 10;

  private static final int WELCOME_BYTES = 40;
  private static final int EXISTS = 3;
  private static final int GET_DATA = 4;

  private final Socket socket;
  private final OutputStream out;
  private final InputStream in;
  private int xid;
  private boolean open = true;

  RawZooKeeper(int port) throws IOException {
    socket = new Socket();
    socket.setReceiveBufferSize(RECEIVE_BYTES);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    socket.setSoTimeout(TIMEOUT_MILLIS);
    out = socket.getOutputStream();
    in = socket.getInputStream();
  }

  /** Asks for a session and waits for the answer, or for the end of the connection. */
  void open() throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    DataOutputStream hello = new DataOutputStream(body);
    hello.writeInt(0); // protocol version
    hello.writeLong(0); // last zxid seen
    hello.writeInt(30_000);
    hello.writeLong(0); // no session yet
    hello.writeInt(16);
    hello.write(new byte[16]);
    send(body);
    try {
      open = in.readNBytes(WELCOME_BYTES).length == WELCOME_BYTES;
    } catch (SocketException e) {
      open = false; // the server has closed it
    }
  }

  void exists(String path, boolean watch) throws IOException {
    read(EXISTS, path, watch);
    int unread = in.available();
    if (unread > 0) {
      in.skipNBytes(unread);
    }
  }

  /** Sends a read and never reads the answer. */
  void get(String path) throws IOException {
    read(GET_DATA, path, false);
  }

  private void read(int operation, String path, boolean watch) throws IOException {
    byte[] text = path.getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream body = new ByteArrayOutputStream(text.length + 16);
    DataOutputStream request = new DataOutputStream(body);
    request.writeInt(++xid);
    request.writeInt(operation);
    request.writeInt(text.length);
    request.write(text);
    request.writeBoolean(watch);
    send(body);
  }

  /** Announces a frame and sends only its beginning. */
  void beginFrame(int announced, int sent) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    new DataOutputStream(bytes).writeInt(announced);
    bytes.write(new byte[sent]);
    write(bytes.toByteArray());
  }

  private void send(ByteArrayOutputStream body) throws IOException {
    ByteArrayOutputStream frame = new ByteArrayOutputStream(body.size() + 4);
    new DataOutputStream(frame).writeInt(body.size());
    body.writeTo(frame);
    write(frame.toByteArray());
  }

  private void write(byte[] bytes) {
    try {
      out.write(bytes);
    } catch (IOException e) {
      open = false; // the server has closed the connection
    }
  }

  /** Whether the connection is still open, judging by the last write. */
  boolean isOpen() {
    return open;
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
