package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;

/** Asks the servers of etcd for their state. */
final class Etcd {
  private static final int TIMEOUT_MILLIS = 60_000;

  private Etcd() {}

  /** Waits until the server has a leader and answers a read. */
  static void awaitService(String address) throws IOException {
    NativeServer.awaitService(address, () -> get(address, "/health"));
  }

  static boolean isLeader(String address) throws IOException {
    return get(address, "/metrics").contains("\netcd_server_is_leader 1");
  }

  private static String get(String address, String path) throws IOException {
    URLConnection connection = URI.create("http://" + address + path).toURL().openConnection();
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (InputStream in = connection.getInputStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
