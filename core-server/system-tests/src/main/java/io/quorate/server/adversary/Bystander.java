package io.quorate.server.adversary;

import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.data.CreateMode;
import io.quorate.server.http.Operation;
import io.quorate.server.http.RawConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Two well-behaved clients of one server, of which one uses HTTP. It measures how long each of
 * their requests takes.
 */
final class Bystander implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(20);

  /**
   * One request.
   *
   * @param machineMillis the part of the time in which the machine has stalled
   * @param node what the node thread of its server has done meanwhile
   * @param http the same for the thread of the HTTP API
   * @param error empty if the request has succeeded
   */
  record Wait(
      String client,
      long millis,
      long machineMillis,
      ServerThread.Times node,
      ServerThread.Times http,
      String attack,
      String error) {
    long serverMillis() {
      return Math.max(0, millis - machineMillis);
    }
  }

  private interface Request {
    void run() throws IOException, InterruptedException;
  }

  private final QuorateClient client;
  private final String path;
  private final MachineStalls machine;
  private final ServerThread node;
  private final ServerThread http;
  private final Supplier<String> attack;
  private final int port;
  private final List<Thread> threads =
      List.of(new Thread(this::run, "bystander"), new Thread(this::runHttp, "bystander-http"));
  private final List<Wait> waits = new ArrayList<>();
  private volatile boolean stopped;

  Bystander(int port, long pid, MachineStalls machine, Supplier<String> attack)
      throws IOException, InterruptedException {
    this.port = port;
    node = new ServerThread(pid, "node");
    http = new ServerThread(pid, "http");
    this.machine = machine;
    this.attack = attack;
    path = "/bystander-" + port;
    client =
        QuorateClient.builder("127.0.0.1:" + port)
            .sessionTimeout(Duration.ofSeconds(30))
            .requestTimeout(Duration.ofSeconds(60))
            .build();
    if (client.exists(path, Consistency.LINEARIZABLE).isEmpty()) {
      client.create(path, null);
    }
    for (Thread thread : threads) {
      thread.setDaemon(true);
      thread.start();
    }
  }

  private void run() {
    try {
      while (!stopped) {
        measure(() -> client.create(path + "/lock", new byte[100], CreateMode.EPHEMERAL));
        measure(() -> client.get(path));
        measure(() -> client.delete(path + "/lock"));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void runHttp() {
    List<Operation> round =
        Stream.of("createLease", "acquireLock", "renewLock", "getLock", "releaseLock")
            .map(Operation::of)
            .toList();
    Map<String, Object> fields = new HashMap<>();
    fields.putAll(Map.of("path", path + "/http", "owner", "bystander", "ttlMillis", 30_000));
    try (RawConnection connection = new RawConnection(port)) {
      while (!stopped) {
        for (Operation operation : round) {
          measure(() -> ask(connection, operation, fields));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void ask(RawConnection connection, Operation operation, Map<String, Object> fields)
      throws IOException {
    connection.send(operation.with(fields).bytes());
    RawConnection.Answer answer = connection.read();
    if (answer.status() != 200) {
      throw new IOException(operation + " has failed: " + answer.body());
    }
    for (String name : List.of("lease", "fencingToken")) {
      if (answer.json().has(name)) {
        fields.put(name, answer.text(name));
      }
    }
  }

  private void measure(Request request) throws InterruptedException {
    String during = attack.get();
    MachineStalls.Reading before = machine.read();
    ServerThread.Times nodeBefore = node.times();
    ServerThread.Times httpBefore = http.times();
    long startNanos = System.nanoTime();
    String error = "";
    try {
      request.run();
    } catch (IOException | QuorateException e) {
      error = e.toString();
    }
    long millis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
    long machineMillis = machine.read().millisSince(before);
    Wait wait =
        new Wait(
            Thread.currentThread().getName(),
            millis,
            machineMillis,
            node.times().since(nodeBefore),
            http.times().since(httpBefore),
            during,
            error);
    synchronized (waits) {
      waits.add(wait);
    }
    LockSupport.parkNanos(PAUSE.toNanos());
  }

  /** Returns the number of requests that {@link #take} would return. */
  int count() {
    synchronized (waits) {
      return waits.size();
    }
  }

  /** Returns the requests since the last call. */
  List<Wait> take() {
    synchronized (waits) {
      List<Wait> taken = List.copyOf(waits);
      waits.clear();
      return taken;
    }
  }

  @Override
  public void close() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    client.close();
  }
}
