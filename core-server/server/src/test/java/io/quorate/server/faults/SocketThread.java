package io.quorate.server.faults;

import java.io.IOException;

/** Work on a socket, on a thread of its own; it ends with the socket. */
@FunctionalInterface
public interface SocketThread {
  void run() throws IOException;

  /** Returns the thread, for whoever waits for its end. */
  static Thread start(String name, SocketThread work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException e) {
                return; // closed, by either side
              }
            },
            name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
