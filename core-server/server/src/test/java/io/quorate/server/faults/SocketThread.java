package io.quorate.server.faults;

import java.io.IOException;

/** Runs socket I/O on its own thread, which ends when the socket is closed. */
@FunctionalInterface
public interface SocketThread {
  void run() throws IOException;

  /** Starts the thread and returns it, so that the caller can join it. */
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
