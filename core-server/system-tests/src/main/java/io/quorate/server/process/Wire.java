package io.quorate.server.process;

import io.quorate.server.faults.SocketThread;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * A proxied link that can be cut in either direction. Data that is sent during a cut is held back,
 * as if TCP kept retransmitting it. A cut also hides that a connection was closed. Thread-safe.
 */
public final class Wire implements Link {
  private static final int CHUNK_BYTES = 16 * 1024;

  private final String name;
  private final List<Socket> open = new ArrayList<>();
  private boolean forthCut;
  private boolean backCut;

  /** How often the connections have been reset. */
  private int resets;

  public Wire(String name) {
    this.name = name;
  }

  @Override
  public synchronized void cut(Direction direction) {
    if (direction == Direction.FORTH) {
      forthCut = true;
    } else {
      backCut = true;
    }
  }

  @Override
  public synchronized void heal(boolean resets) {
    if (resets) {
      reset();
    }
    forthCut = false;
    backCut = false;
    notifyAll();
  }

  /** Resets all connections. Both sides notice. */
  public synchronized void reset() {
    resets++;
    open.forEach(Wire::end);
    open.clear();
    notifyAll();
  }

  /**
   * Connects {@code dialler} to the accepting side as soon as neither direction is cut. Returns at
   * once.
   *
   * @param begin the bytes that were already read from the dialler
   */
  public void connect(Socket dialler, byte[] begin, int port) {
    SocketThread.start(name + " connects", () -> connectWhenWhole(dialler, begin, port));
  }

  private void connectWhenWhole(Socket dialler, byte[] begin, int port) throws IOException {
    int generation;
    synchronized (this) {
      generation = resets;
      open.add(dialler);
    }
    if (!awaitWhole(Direction.FORTH, generation) || !awaitWhole(Direction.BACK, generation)) {
      return;
    }
    Socket acceptor;
    try {
      acceptor = new Socket("127.0.0.1", port);
      acceptor.setTcpNoDelay(true);
    } catch (IOException refused) {
      forget(dialler);
      throw refused;
    }
    synchronized (this) {
      if (generation != resets) {
        end(acceptor);
        return;
      }
      open.add(acceptor);
    }
    acceptor.getOutputStream().write(begin);
    SocketThread.start(name + " forth", () -> pump(dialler, acceptor, Direction.FORTH, generation));
    SocketThread.start(name + " back", () -> pump(acceptor, dialler, Direction.BACK, generation));
  }

  private void pump(Socket from, Socket to, Direction direction, int generation)
      throws IOException {
    byte[] chunk = new byte[CHUNK_BYTES];
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
        if (!awaitWhole(direction, generation)) {
          return;
        }
        out.write(chunk, 0, read);
      }
    } finally {
      if (awaitWhole(direction, generation)) {
        forget(from);
        forget(to);
      }
    }
  }

  private synchronized void forget(Socket socket) {
    end(socket);
    open.remove(socket);
  }

  /**
   * Waits until this direction is not cut. Returns false if the connection was reset in the
   * meantime.
   */
  private synchronized boolean awaitWhole(Direction direction, int generation) {
    try {
      while (generation == resets && (direction == Direction.FORTH ? forthCut : backCut)) {
        wait();
      }
      return generation == resets;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static void end(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      return; // treat it as closed
    }
  }
}
