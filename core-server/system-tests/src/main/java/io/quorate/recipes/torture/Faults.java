package io.quorate.recipes.torture;

import io.quorate.server.process.Breakage;
import io.quorate.server.process.Breakage.Broken;
import io.quorate.server.process.Network;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import io.quorate.server.process.Wire;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Injects and heals faults in an order that the seed decides. Confined to the run's thread. */
final class Faults {
  /** A fault that has begun. */
  record Begun(FaultKind kind, Broken broken, long endNanos) {}

  private final ServerProcesses servers;
  private final Network network;
  private final List<ClientGroup> groups;
  private final List<Rival> rivals;
  private final Breakage breakage;
  private final Random dice;
  private final List<FaultKind> deck = new ArrayList<>();

  Faults(
      ServerProcesses servers,
      Network network,
      List<ClientGroup> groups,
      List<Rival> rivals,
      Duration sessionTimeout,
      Random dice) {
    this.servers = servers;
    this.network = network;
    this.groups = groups;
    this.rivals = rivals;
    this.breakage = new Breakage(servers, network, sessionTimeout, dice);
    this.dice = dice;
  }

  /**
   * Returns the kinds of the next faults, in the order in which they must begin. Every kind occurs
   * once before any kind repeats.
   */
  List<FaultKind> next(int most) {
    List<FaultKind> kinds = new ArrayList<>();
    while (kinds.size() < most) {
      FaultKind kind = next();
      if (!kind.awaitsGrant()) {
        kinds.add(kind);
      } else if (kinds.stream().noneMatch(FaultKind::awaitsGrant)) {
        kinds.add(0, kind);
      } else {
        deck.add(kind); // its victim could be the one that is frozen or dead
        break;
      }
    }
    return kinds;
  }

  private FaultKind next() {
    if (deck.isEmpty()) {
      deck.addAll(List.of(FaultKind.values()));
      Collections.shuffle(deck, dice);
    }
    return deck.remove(deck.size() - 1);
  }

  /**
   * @param leader the server that led before the current faults began
   */
  Begun begin(FaultKind kind, int leader) throws IOException, InterruptedException {
    int follower = breakage.other(leader);
    int anyServer = 1 + dice.nextInt(ServerProcesses.SERVERS);
    ClientGroup group = groups.get(dice.nextInt(groups.size()));
    int process = group.orders().process();
    String clients = "clients " + process;
    Broken broken =
        switch (kind) {
          case KILL_LEADER -> breakage.kill(List.of(leader));
          case KILL_FOLLOWER -> breakage.kill(List.of(follower));
          case KILL_ALL_SERVERS -> breakage.kill(List.of(1, 2, 3));
          case STOP_LEADER -> breakage.stop("server " + leader, servers.pid(leader), 0.1, 1);
          case KILL_CLIENTS -> {
            group.kill();
            yield killAlso(
                rivalsOf(process), new Broken(clients, breakage.lasts(0.1, 1.5), group::restart));
          }
          case STOP_CLIENTS ->
              stopAlso(rivalsOf(process), breakage.stop(clients, group.pid(), 0.05, 0.7));
          case STOP_CLIENTS_LONG ->
              stopAlso(rivalsOf(process), breakage.stop(clients, group.pid(), 1.1, 2));
          case CUT_CLIENTS_FROM_SERVER -> {
            Wire wire = network.betweenClientsAndServer(process, anyServer);
            yield breakage.cut(clients + "-server " + anyServer, List.of(wire), true);
          }
          case CUT_REQUESTS -> {
            Wire wire = network.betweenClientsAndServer(process, anyServer);
            yield breakage.cut(clients + ">server " + anyServer, List.of(wire), false);
          }
          case CUT_CLIENTS -> breakage.cut(clients, breakage.linksOfClients(process), true);
          case CUT_SERVERS -> {
            Wire wire = network.betweenServers(leader, follower);
            yield breakage.cut("server %d-%d".formatted(leader, follower), List.of(wire), true);
          }
          case CUT_SERVERS_ONE_WAY -> {
            Wire wire = network.betweenServers(leader, follower);
            yield breakage.cut("servers %d, %d".formatted(leader, follower), List.of(wire), false);
          }
          case ISOLATE_LEADER -> breakage.isolate(leader);
          case RESET_CLIENTS -> {
            for (int server = 1; server <= ServerProcesses.SERVERS; server++) {
              network.betweenClientsAndServer(process, server).reset();
            }
            yield new Broken(clients, Duration.ZERO, () -> {});
          }
          case STOP_PYTHON -> stopHolder(RivalKind.PYTHON);
          case STOP_NODE -> stopHolder(RivalKind.NODE);
          case STOP_QUORATE_LOCK -> stopHolder(RivalKind.QUORATE_LOCK);
          case STOP_QUORATE_ELECT -> stopHolder(RivalKind.QUORATE_ELECT);
          case KILL_RIVAL -> {
            Rival rival = rivals.get(dice.nextInt(rivals.size()));
            rival.awaitGrant();
            rival.kill();
            yield new Broken(rival.kind().toString(), breakage.lasts(0.1, 1.5), rival::restart);
          }
        };
    return new Begun(kind, broken, System.nanoTime() + broken.lasts().toNanos());
  }

  private Broken stopHolder(RivalKind kind) throws IOException, InterruptedException {
    Rival rival = rivals.stream().filter(each -> each.kind() == kind).findAny().orElseThrow();
    rival.awaitGrant();
    return breakage.stop(kind.toString(), rival.pid(), 1.5, 2);
  }

  private List<Rival> rivalsOf(int process) {
    return rivals.stream().filter(rival -> rival.machine() == process).toList();
  }

  private static Broken killAlso(List<Rival> victims, Broken broken) throws InterruptedException {
    for (Rival victim : victims) {
      victim.kill();
    }
    return new Broken(
        broken.text(),
        broken.lasts(),
        () -> {
          broken.end().now();
          for (Rival victim : victims) {
            victim.restart();
          }
        });
  }

  private static Broken stopAlso(List<Rival> victims, Broken broken)
      throws IOException, InterruptedException {
    List<Long> pids = victims.stream().map(Rival::pid).toList();
    for (long pid : pids) {
      Signal.STOP.send(pid);
    }
    return new Broken(
        broken.text(),
        broken.lasts(),
        () -> {
          broken.end().now();
          for (long pid : pids) {
            Signal.CONT.send(pid);
          }
        });
  }
}
