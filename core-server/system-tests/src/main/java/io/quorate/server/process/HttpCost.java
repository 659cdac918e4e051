package io.quorate.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.Quorate;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.server.cli.launcher.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Compares a lock over HTTP with one of the Java client, and measures how thousands of waiting HTTP
 * requests affect both. Three servers run on loopback, where HTTP's own cost is most visible.
 */
public final class HttpCost {
  private static final int WARM_UP_LOCKS = 10_000;
  private static final int LOCKS_PER_ROUND = 500;
  private static final int ROUNDS = 9;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** No waiter has to repeat its request during a run. */
  private static final Duration TTL = Duration.ofMinutes(20);

  private static final ObjectMapper JSON = new ObjectMapper();

  private final ServerProcesses servers;
  private final int follower;
  private final DistributedLock lock;

  private interface Action {
    void run() throws IOException, InterruptedException;
  }

  private HttpCost(ServerProcesses servers, int follower, Quorate quorate) {
    this.servers = servers;
    this.follower = follower;
    lock = quorate.lock("/locks/java");
  }

  /** Takes the number of waiting requests. */
  public static void main(String[] args) throws IOException, InterruptedException {
    int waiting = args.length > 0 ? Integer.parseInt(args[0]) : 5_000;
    Path directory = Files.createTempDirectory("quorate-http-cost");
    try (ServerProcesses servers =
        new ServerProcesses(
            directory,
            List.of("-Xms512m", "-Xmx512m"),
            "session.timeout.max = " + TTL.toSeconds() + "s\n",
            new Distribution())) {
      servers.awaitAllServing();
      int follower = servers.leader() % 3 + 1;
      try (Quorate quorate =
          Quorate.connect(ServerProcesses.LOOPBACK + ":" + servers.clientPort(follower))) {
        new HttpCost(servers, follower, quorate).run(waiting);
      }
    } finally {
      Directories.delete(directory);
    }
  }

  private void run(int waiting) throws IOException, InterruptedException {
    for (int i = 0; i < WARM_UP_LOCKS; i++) {
      javaLock();
      httpLock();
    }
    compare("nothing waits");

    String holder = newLease();
    post("locks/acquire", Map.of("path", "/locks/busy", "lease", holder, "owner", "holder"));
    List<Socket> sockets = new ArrayList<>();
    long start = System.nanoTime();
    for (int i = 0; i < waiting; i++) {
      Socket socket = new Socket(ServerProcesses.LOOPBACK, servers.clientPort(follower));
      sockets.add(socket);
      socket.getOutputStream().write(waitingRequest(i).getBytes(UTF_8));
    }
    System.out.printf(
        Locale.ROOT, "sent %d requests in %.1f s%n", waiting, (System.nanoTime() - start) / 1e9);
    compare(waiting + " requests wait");
    for (Socket socket : sockets) {
      if (socket.getInputStream().available() > 0) {
        throw new IllegalStateException(
            "A request has not waited: "
                + new String(
                    socket.getInputStream().readNBytes(socket.getInputStream().available()),
                    UTF_8));
      }
      socket.close();
    }
    compare("they have just disconnected");
  }

  /** Half of the requests wait for one lock, and the others for a configuration each. */
  private String waitingRequest(int number) throws IOException {
    if (number % 2 == 0) {
      return "GET /v1/config?path=/config/%d&after=0&waitMillis=600000 HTTP/1.1\r\n\r\n"
          .formatted(number);
    }
    String body =
        JSON.writeValueAsString(
            Map.of(
                "path",
                "/locks/busy",
                "lease",
                newLease(),
                "owner",
                "waiter",
                "waitMillis",
                600_000));
    return "POST /v1/locks/acquire HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(body.length(), body);
  }

  private void compare(String title) throws IOException, InterruptedException {
    Histogram java = new Histogram(3);
    Histogram http = new Histogram(3);
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      ratios.add((double) measure(this::httpLock, http) / measure(this::javaLock, java));
    }
    Collections.sort(ratios);
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + servers.pid(follower) + "/task"))) {
      System.out.printf(
          Locale.ROOT,
          "%s: Java %s; HTTP %s; ratio %.2f (%.2f to %.2f); %d threads in the server%n",
          title,
          describe(java),
          describe(http),
          ratios.get(ROUNDS / 2),
          ratios.get(0),
          ratios.get(ROUNDS - 1),
          threads.count());
    }
  }

  /** Returns the median of one round in nanoseconds. */
  private static long measure(Action action, Histogram all)
      throws IOException, InterruptedException {
    Histogram round = new Histogram(3);
    for (int i = 0; i < LOCKS_PER_ROUND; i++) {
      long start = System.nanoTime();
      action.run();
      round.recordValue(System.nanoTime() - start);
    }
    all.add(round);
    return round.getValueAtPercentile(50);
  }

  private static String describe(Histogram times) {
    return String.format(
        Locale.ROOT,
        "median %.2f ms, p99 %.1f ms, longest %.0f ms",
        times.getValueAtPercentile(50) / 1e6,
        times.getValueAtPercentile(99) / 1e6,
        times.getMaxValue() / 1e6);
  }

  private void javaLock() throws InterruptedException {
    lock.acquire(TIMEOUT).close();
  }

  /** Three requests and three writes, because each grant needs its own lease. */
  private void httpLock() throws IOException {
    String path = "/locks/http";
    String lease = newLease();
    JsonNode grant =
        post(
            "locks/acquire",
            Map.of("path", path, "lease", lease, "owner", "me", "waitMillis", TIMEOUT.toMillis()));
    post(
        "locks/release",
        Map.of("path", path, "lease", lease, "fencingToken", grant.path("fencingToken")));
  }

  private String newLease() throws IOException {
    return post("leases/create", Map.of("ttlMillis", TTL.toMillis())).path("lease").asText();
  }

  /** Sends a request with the JDK's blocking client, which keeps its connection open. */
  private JsonNode post(String endpoint, Map<String, ?> body) throws IOException {
    URI uri =
        URI.create(
            "http://%s:%d/v1/%s"
                .formatted(ServerProcesses.LOOPBACK, servers.clientPort(follower), endpoint));
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    connection.setDoOutput(true);
    connection.getOutputStream().write(JSON.writeValueAsBytes(body));
    try (InputStream answer = connection.getInputStream()) {
      return JSON.readTree(answer.readAllBytes());
    }
  }
}
