package io.quorate.recipes.torture;

import io.quorate.server.process.Breakage;
import io.quorate.server.process.Breakage.Broken;
import io.quorate.server.process.Network;
import io.quorate.server.process.ServerProcesses;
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
  record Begun(FaultKind kind, Broken broken) {}

  private final ServerProcesses servers;
  private final Network network;
  private final List<ClientGroup> groups;
  private final Breakage breakage;
  private final Random dice;
  private final List<FaultKind> deck = new ArrayList<>();

  Faults(
      ServerProcesses servers,
      Network network,
      List<ClientGroup> groups,
      Duration sessionTimeout,
      Random dice) {
    this.servers = servers;
    this.network = network;
    this.groups = groups;
    this.breakage = new Breakage(servers, network, sessionTimeout, dice);
    this.dice = dice;
  }

  /** Returns the next kind of fault. Every kind occurs once before any kind repeats. */
  FaultKind next() {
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
            yield new Broken(clients, breakage.lasts(0.1, 1.5), group::restart);
          }
          case STOP_CLIENTS -> breakage.stop(clients, group.pid(), 0.05, 0.7);
          case STOP_CLIENTS_LONG -> breakage.stop(clients, group.pid(), 1.1, 2);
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
        };
    return new Begun(kind, broken);
  }
}
