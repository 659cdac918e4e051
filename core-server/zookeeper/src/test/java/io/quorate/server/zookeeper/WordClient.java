package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Sends four-letter words, as monitors do. */
final class WordClient {
  private static final int WAIT_TIMEOUT_MILLIS = 5_000;

  private WordClient() {}

  /** Returns the server's whole answer, or the error if the server cannot be reached. */
  static String ask(InetSocketAddress server, String word) {
    return ask(server, word.getBytes(UTF_8));
  }

  static String ask(InetSocketAddress server, byte[] word) {
    return ask(server, word, false);
  }

  /**
   * Sends the word, half-closes and reads the answer, like {@code nc -N} and many health checks.
   */
  static String askAndEnd(InetSocketAddress server, String word) {
    return ask(server, word.getBytes(UTF_8), true);
  }

  private static String ask(InetSocketAddress server, byte[] word, boolean ends) {
    try (Socket socket = new Socket()) {
      socket.connect(server, WAIT_TIMEOUT_MILLIS);
      socket.setSoTimeout(WAIT_TIMEOUT_MILLIS);
      socket.getOutputStream().write(word);
      if (ends) {
        socket.shutdownOutput();
      }
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
