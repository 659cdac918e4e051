package io.quorate.server.process;

import io.quorate.server.process.Link.Direction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Runs each server in its own network namespace on one bridge, as if it were a separate machine. A
 * cut drops packets silently and prevents new connections. Unlike with a {@link Wire}, both kernels
 * react as they would between real machines.
 *
 * <p>Linux only. This process has to be in a namespace that it may change: {@code samples/bin/dev
 * blackbox --net namespaces} sees to that. All ends with the process.
 *
 * <p>A direction is cut at the sender, by addressing its packets to a network card that does not
 * exist.
 */
public final class Namespaces implements Links, ServerProcesses.Hosts {
  private static final String BRIDGE = "quorate";
  private static final String CARD = "eth0";
  private static final String NO_CARD = "02:00:00:00:00:01";

  /** The network between the servers. Each group of clients has its own network. */
  private static final int PEERS = 0;

  private static final int GROUPS_MAX = 2;
  private static final int CLIENTS = 254;

  /** Each of these processes keeps a namespace alive until this process ends. */
  private final List<Process> keepers = new ArrayList<>();

  private final List<Integer> clientPorts = new ArrayList<>();

  public Namespaces() throws IOException {
    ip("link set lo up");
    ip("link add " + BRIDGE + " type bridge");
    ip("link set " + BRIDGE + " up");
    for (int network = PEERS; network <= GROUPS_MAX; network++) {
      ip("addr add " + address(network, CLIENTS) + "/24 dev " + BRIDGE);
    }
    for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
      Process keeper = new ProcessBuilder("unshare", "--net", "cat").start();
      keepers.add(keeper);
      keeper.getOutputStream().write('\n');
      keeper.getOutputStream().flush();
      if (keeper.getInputStream().read() != '\n') {
        throw new IOException("no namespace for server " + id);
      }
      ip("link add to" + id + " type veth peer name " + CARD + " netns " + keeper.pid());
      ip("link set to" + id + " master " + BRIDGE + " up");
      ipOf(id, "link set lo up");
      ipOf(id, "link set " + CARD + " up");
      for (int network = PEERS; network <= GROUPS_MAX; network++) {
        ipOf(id, "addr add " + address(network, id) + "/24 dev " + CARD);
      }
    }
  }

  private static String address(int network, int host) {
    return "10.211." + network + "." + host;
  }

  private static void ip(String arguments) throws IOException {
    run(List.of(), arguments);
  }

  private void ipOf(int server, String arguments) throws IOException {
    run(runner(server), arguments);
  }

  private static void run(List<String> runner, String arguments) throws IOException {
    List<String> command = new ArrayList<>(runner);
    command.add("ip");
    command.addAll(List.of(arguments.split(" ")));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (process.waitFor() != 0) {
        throw new IOException(String.join(" ", command) + ": " + said);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  // --- for the servers ---------------------------------------------------------------------------

  @Override
  public String ofPeer(int server) {
    return address(PEERS, server);
  }

  @Override
  public String ofClients(int server) {
    return address(PEERS, server);
  }

  @Override
  public List<String> runner(int server) {
    return List.of("nsenter", "--net=/proc/" + keepers.get(server - 1).pid() + "/ns/net");
  }

  /** The settings that servers need on addresses other than loopback. */
  @Override
  public String configuration() {
    return "insecure = yes%nclient.bind = 0.0.0.0%npeer.bind = 0.0.0.0%npeer.secret = only-for-this-test%n"
        .formatted();
  }

  /** Returns the links between the servers. */
  public Links join(ServerProcesses servers) {
    for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
      clientPorts.add(servers.clientPort(id));
    }
    return this;
  }

  // --- links -------------------------------------------------------------------------------------

  /** One direction of a link: the packets from {@code from} to an address. */
  private record Way(List<String> from, String card, String to) {
    void cut() {
      neighbour("replace " + to + " lladdr " + NO_CARD + " nud permanent dev " + card);
    }

    void heal() {
      neighbour("replace " + to + " lladdr " + NO_CARD + " nud failed dev " + card);
    }

    private void neighbour(String change) {
      try {
        run(from, "neigh " + change);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private record Between(Way forth, Way back) implements Link {
    @Override
    public void cut(Direction direction) {
      (direction == Direction.FORTH ? forth : back).cut();
    }

    @Override
    public void heal(boolean resets) {
      forth.heal();
      back.heal();
    }
  }

  @Override
  public String connectClients(int group) {
    StringJoiner addresses = new StringJoiner(",");
    for (int id = 1; id <= ServerProcesses.SERVERS; id++) {
      addresses.add(address(group, id) + ":" + clientPorts.get(id - 1));
    }
    return addresses.toString();
  }

  /** The server with the higher id opens the connection. */
  @Override
  public Link betweenServers(int one, int other) {
    int dialler = Math.max(one, other);
    int acceptor = Math.min(one, other);
    return new Between(
        new Way(runner(dialler), CARD, address(PEERS, acceptor)),
        new Way(runner(acceptor), CARD, address(PEERS, dialler)));
  }

  @Override
  public Link betweenClientsAndServer(int group, int server) {
    return new Between(
        new Way(List.of(), BRIDGE, address(group, server)),
        new Way(runner(server), CARD, address(group, CLIENTS)));
  }

  @Override
  public boolean canReset() {
    return false;
  }

  @Override
  public void close() throws IOException {
    for (Process keeper : keepers) {
      keeper.destroy();
    }
    ip("link del " + BRIDGE);
  }
}
