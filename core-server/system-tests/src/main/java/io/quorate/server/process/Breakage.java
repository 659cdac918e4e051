package io.quorate.server.process;

import io.quorate.server.process.Link.Direction;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Injects faults into servers and links, and provides the actions that end them. Durations and
 * details are random.
 */
public final class Breakage {
  /** How a fault ends. */
  @FunctionalInterface
  public interface End {
    void now() throws IOException, InterruptedException;
  }

  /**
   * An active fault.
   *
   * @param text a readable description
   * @param lasts the time until the fault should end
   */
  public record Broken(String text, Duration lasts, End end) {}

  private final ServerProcesses servers;
  private final Links network;
  private final Duration sessionTimeout;
  private final Random dice;

  /**
   * @param sessionTimeout the unit of all durations
   */
  public Breakage(ServerProcesses servers, Links network, Duration sessionTimeout, Random dice) {
    this.servers = servers;
    this.network = network;
    this.sessionTimeout = sessionTimeout;
    this.dice = dice;
  }

  /** Returns a random server other than the given one. */
  public int other(int server) {
    return 1 + (server + dice.nextInt(ServerProcesses.SERVERS - 1)) % ServerProcesses.SERVERS;
  }

  /** Returns a random duration between {@code least} and {@code most} session timeouts. */
  public Duration lasts(double least, double most) {
    double times = least + dice.nextDouble() * (most - least);
    return Duration.ofMillis((long) (times * sessionTimeout.toMillis()));
  }

  /** Kills the servers with SIGKILL. They are restarted when the fault ends. */
  public Broken kill(List<Integer> ids) throws InterruptedException {
    for (int id : ids) {
      servers.kill(id);
    }
    return new Broken(
        "servers " + ids,
        lasts(0, 1),
        () -> {
          for (int id : ids) {
            if (!servers.isAlive(id)) {
              servers.start(id);
            }
          }
        });
  }

  /** Pauses a process with SIGSTOP for between {@code least} and {@code most} session timeouts. */
  public Broken stop(String what, long pid, double least, double most)
      throws IOException, InterruptedException {
    Signal.STOP.send(pid);
    return new Broken(what, lasts(least, most), () -> Signal.CONT.send(pid));
  }

  /** Cuts all links, either in both directions or all in the same direction. */
  public Broken cut(String what, List<? extends Link> links, boolean bothWays) {
    Direction direction = !bothWays && dice.nextBoolean() ? Direction.BACK : Direction.FORTH;
    boolean resets = network.canReset() && dice.nextBoolean();
    for (Link link : links) {
      link.cut(direction);
      if (bothWays) {
        link.cut(Direction.BACK);
      }
    }
    return new Broken(
        what + (bothWays ? "" : " " + direction) + (resets ? ", then reset" : ""),
        lasts(0.1, 1.5),
        () -> links.forEach(link -> link.heal(resets)));
  }

  /** Cuts a server off from the other servers, but not from the clients. */
  public Broken isolate(int server) {
    List<Link> links = new ArrayList<>();
    for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
      if (id != server) {
        links.add(network.betweenServers(server, id));
      }
    }
    return cut("server " + server, links, true);
  }

  /** Returns the links between a client process and all servers. */
  public List<Link> linksOfClients(int process) {
    List<Link> links = new ArrayList<>();
    for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
      links.add(network.betweenClientsAndServer(process, id));
    }
    return links;
  }
}
