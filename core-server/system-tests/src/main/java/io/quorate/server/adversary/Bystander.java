package io.quorate.server.adversary;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.data.CreateMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** A well-behaved client of one server. It measures how long each of its requests takes. */
final class Bystander implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(20);

  /**
   * One request.
   *
   * @param machineMillis the part of the time in which the machine has stalled
   * @param node what the node thread of its server has done meanwhile
   * @param error empty if the request has succeeded
   */
  record Wait(long millis, long machineMillis, NodeThread.Times node, String attack, String error) {
    long serverMillis() {
      return Math.max(0, millis - machineMillis);
    }
  }

  private interface Request {
    void run() throws InterruptedException;
  }

  private final QuorateClient client;
  private final String path;
  private final MachineStalls machine;
  private final NodeThread node;
  private final Supplier<String> attack;
  private final Thread thread = new Thread(this::run, "bystander");
  private final List<Wait> waits = new ArrayList<>();
  private volatile boolean stopped;

  Bystander(int port, NodeThread node, MachineStalls machine, Supplier<String> attack)
      throws InterruptedException {
    this.node = node;
    this.machine = machine;
    this.attack = attack;
    path = "/bystander-" + port;
    client =
        QuorateClient.builder("127.0.0.1:" + port)
            .sessionTimeout(Duration.ofSeconds(30))
            .requestTimeout(Duration.ofSeconds(60))
            .build();
    client.create(path, null);
    thread.setDaemon(true);
    thread.start();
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

  private void measure(Request request) throws InterruptedException {
    String during = attack.get();
    MachineStalls.Reading before = machine.read();
    NodeThread.Times nodeBefore = node.times();
    long startNanos = System.nanoTime();
    String error = "";
    try {
      request.run();
    } catch (QuorateException e) {
      error = e.toString();
    }
    long millis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
    long machineMillis = machine.read().millisSince(before);
    Wait wait = new Wait(millis, machineMillis, node.times().since(nodeBefore), during, error);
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
    thread.join();
    client.close();
  }
}
