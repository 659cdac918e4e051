package io.quorate.server.process;

import io.quorate.server.process.Link.Direction;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The ways to break servers and links, each with its end. Durations and details by dice. */
public final class Breakage {
  /** How a fault ends. */
  @FunctionalInterface
  public interface End {
    void now() throws IOException, InterruptedException;
  }

  /**
   * Something is broken.
   *
   * @param text what, for people
   * @param lasts until it is to end
   */
  public record Broken(String text, Duration lasts, End end) {}

  private final ServerProcesses servers;
  private final Links network;
  private final Duration sessionTimeout;
  private final Random dice;

  /**
   * @param sessionTimeout what durations are multiples of
   */
  public Breakage(ServerProcesses servers, Links network, Duration sessionTimeout, Random dice) {
    this.servers = servers;
    this.network = network;
    this.sessionTimeout = sessionTimeout;
    this.dice = dice;
  }

  /** Any server but that one. */
  public int other(int server) {
    return 1 + (server + dice.nextInt(ServerProcesses.SERVERS - 1)) % ServerProcesses.SERVERS;
  }

  /** Between so many session timeouts. */
  public Duration lasts(double least, double most) {
    double times = least + dice.nextDouble() * (most - least);
    return Duration.ofMillis((long) (times * sessionTimeout.toMillis()));
  }

  /** SIGKILL; they are started again at the end. */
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

  /** SIGSTOP of a process, for between so many session timeouts. */
  public Broken stop(String what, long pid, double least, double most)
      throws IOException, InterruptedException {
    Signal.STOP.send(pid);
    return new Broken(what, lasts(least, most), () -> Signal.CONT.send(pid));
  }

  /** All links in both directions, or all in the same one. */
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

  /** A server reaches no other, but clients. */
  public Broken isolate(int server) {
    List<Link> links = new ArrayList<>();
    for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
      if (id != server) {
        links.add(network.betweenServers(server, id));
      }
    }
    return cut("server " + server, links, true);
  }

  /** All that a process of clients has to the servers. */
  public List<Link> linksOfClients(int process) {
    List<Link> links = new ArrayList<>();
    for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
      links.add(network.betweenClientsAndServer(process, id));
    }
    return links;
  }
}
