package io.quorate.server.cli.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.BadArgumentsException;
import io.quorate.client.BadVersionException;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate member}. A change is one write to {@code /zookeeper/config}. The leader carries it
 * out, and the status of the servers shows how far it has come.
 */
@Command(
    name = "member",
    header = "Show and change the servers of the ensemble",
    footer = {"quorate member list", "quorate member replace 3 4@n4:2888"},
    description = {
      "Lists and changes the servers of a running ensemble.",
      "A change needs the role admin, or a connection through loopback to a server without"
          + " auth.required, roles or a super digest. See docs/operations/members.md."
    })
@Traits(group = Traits.Group.OPERATE)
public record MemberCommand(QuorateCommand quorate) {
  static final String RIGHTS =
      "the role admin (auth.admins), or a connection through loopback to a server without"
          + " auth.required, roles or a super digest";

  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final String SERVER = "ID@HOST:PORT, with the port for other servers.";
  private static final String CLIENT =
      "Address at which clients reach the new server. Required if the members have one.";

  @Command(
      name = "list",
      header = "List the members",
      footer = "quorate member list",
      description = "Prints the members with their roles and progress.")
  void list(@Mixin Display display) throws InterruptedException {
    display.show(quorate.context(), () -> current(read()).table());
  }

  @Command(
      name = "add",
      header = "Add a server",
      footer = "quorate member add 4@n4:2888",
      description = {
        "Adds a server as a learner. It begins to vote when it has caught up.",
        "The server may be started before or after this command."
      })
  void add(
      @Parameters(paramLabel = "SERVER", description = SERVER + " With :observer, it never votes.")
          String server,
      @Option(names = "--client", paramLabel = "HOST:PORT", description = CLIENT)
          @Nullable String client)
      throws InterruptedException {
    PeerAddress peer = PeerAddress.parse(server);
    ServerList before = read();
    announce(peer.id(), before, write(before, withNew(before, peer, client)));
  }

  @Command(
      name = "promote",
      header = "Make a server a voter, and wait until it votes",
      footer = "quorate member promote 4 --timeout 10m",
      description = {
        "Makes an observer a voter, and waits until it votes.",
        "For a learner, it only waits. Give a server with much data a longer --timeout."
      })
  void promote(@Parameters(paramLabel = "ID") int id) throws InterruptedException {
    ServerList before = read();
    ServerLine server = require(before, id);
    ServerList wanted =
        write(before, before.with(server.with(new PeerAddress(id, server.peer().address()))));
    MemberComparison members =
        await(wanted, new Goal(id, "to vote", now -> now.votes(id) && !now.hasSurplusVoters()));
    quorate.print("Server " + id + " votes. " + members.summary());
  }

  @Command(
      name = "remove",
      header = "Remove a server",
      footer = "quorate member remove 3",
      description =
          "Removes a server, and waits until it has left. The server then stops by itself.")
  void remove(@Parameters(paramLabel = "ID") int id) throws InterruptedException {
    ServerList before = read();
    MemberComparison members = current(before);
    if (!members.contains(id)) { // else an earlier removal may still be under way
      require(before, id);
    }
    if (members.isNeededAsReplacement(id)) {
      throw new CommandFailure(
          "server %d is to replace the voters %s, and they would leave with it. To cancel the replacement, run: quorate member replace %d OLD_ID@HOST:PORT"
              .formatted(id, members.leavingVoters(), id));
    }
    // The server that answers may be the one that stops. Its silence proves nothing, so it must
    // first report that it has lost its vote.
    boolean askedItself = members.status().serverId() == id;
    if (askedItself) {
      before = demote(before, id);
    }
    ServerList wanted = write(before, before.without(id));
    MemberComparison after =
        await(wanted, new Goal(id, "to leave", now -> !now.contains(id)), askedItself);
    quorate.print("Server " + id + " is removed." + (after == null ? "" : " " + after.summary()));
    printSettings(wanted, "Update the configuration of the remaining servers:");
  }

  /** Waits until a server no longer votes, and returns the list of that moment. */
  private ServerList demote(ServerList before, int id) throws InterruptedException {
    ServerLine server = before.server(id);
    ServerList wanted =
        server == null
            ? before
            : write(
                before,
                before.with(server.with(new PeerAddress(id, server.peer().address(), true))));
    try {
      await(wanted, new Goal(id, "to lose its vote", now -> !now.votes(id)));
    } catch (CommandFailure e) {
      throw new CommandFailure(
          ExitCodes.UNAVAILABLE,
          "server %d may still vote. Keep it running, and repeat the command: %s"
              .formatted(id, e.getMessage()));
    }
    return wanted;
  }

  @Command(
      name = "replace",
      header = "Replace a server, or change its address",
      footer = "quorate member replace 3 4@n4:2888",
      description = {
        "Adds a server in place of another one, and with its role.",
        "A voter is removed when the new server has caught up and votes.",
        "With the same id, only changes the address of the server."
      })
  void replace(
      @Parameters(index = "0", paramLabel = "ID", description = "The server that leaves.") int id,
      @Parameters(index = "1", paramLabel = "SERVER", description = SERVER) String server,
      @Option(names = "--client", paramLabel = "HOST:PORT", description = CLIENT)
          @Nullable String client)
      throws InterruptedException {
    PeerAddress given = PeerAddress.parse(server);
    ServerList before = read();
    if (given.id() == id) {
      move(before, given.address(), id, client);
      return;
    }
    if (before.server(given.id()) != null && current(before).votes(given.id())) {
      throw new CommandFailure(
          "server %d votes already, so it cannot replace server %d. Use a new id, or member remove"
              .formatted(given.id(), id));
    }
    boolean observer = require(before, id).peer().observer();
    if (given.observer() && !observer) {
      throw new IllegalArgumentException(
          "server %d votes, so an observer cannot replace it. Use member add and member remove"
              .formatted(id));
    }
    PeerAddress peer = new PeerAddress(given.id(), given.address(), observer);
    announce(peer.id(), before, write(before, withNew(before, peer, client).without(id)));
  }

  /** Changes the addresses of a server. It keeps its id, its role and its data. */
  private void move(ServerList before, HostPort address, int id, @Nullable String client)
      throws InterruptedException {
    PeerAddress peer = new PeerAddress(id, address, require(before, id).peer().observer());
    ServerList wanted = write(before, before.with(lineFor(before, peer, client)));
    printSettings(
        wanted, "Server " + id + " has a new address. Update the configuration of all servers:");
  }

  private static ServerLine require(ServerList list, int id) {
    ServerLine server = list.server(id);
    if (server == null) {
      throw new CommandFailure(
          "server %d is not a member; the members are %s".formatted(id, list.peers()));
    }
    return server;
  }

  private static ServerList withNew(ServerList list, PeerAddress peer, @Nullable String client) {
    ServerLine existing = list.server(peer.id());
    if (existing != null && !existing.peer().equals(peer)) {
      throw new CommandFailure("the id is taken by " + existing.peer() + "; choose a new one");
    }
    return list.with(lineFor(list, peer, client));
  }

  private static ServerLine lineFor(ServerList list, PeerAddress peer, @Nullable String client) {
    if (peer.address().isWildcard()) {
      throw new IllegalArgumentException(
          "expected a host at which the other servers can connect, found " + peer.address());
    }
    // Curator would connect only to those servers whose addresses it finds.
    boolean othersHaveOne = list.servers().stream().anyMatch(server -> server.client() != null);
    if (othersHaveOne && client == null) {
      throw new IllegalArgumentException(
          "--client is missing; the other members have addresses for clients");
    }
    if (!othersHaveOne && client != null) {
      throw new IllegalArgumentException(
          "--client is not allowed, because the other members have no addresses for clients");
    }
    return new ServerLine(peer, 0, client == null ? null : HostPort.parse(client));
  }

  /** Waits until a new server is a member, and says how to start it. */
  private void announce(int id, ServerList before, ServerList wanted) throws InterruptedException {
    MemberComparison members =
        await(wanted, new Goal(id, "to become a member", now -> now.contains(id)));
    ServerLine server = require(wanted, id);
    if (members.hasJoined(id)) {
      quorate.print("Server " + id + " is a member. Keep its data directory.");
      return;
    }
    quorate.print(
        server.peer().observer()
            ? "Server " + id + " is an observer."
            : "Server %d votes when it has caught up. To wait for that: quorate member promote %d"
                .formatted(id, id));
    // The list needs the present voters, or the server could found an ensemble of its own.
    ServerList listed = before.with(server);
    printSettings(listed, "Start it with an empty data directory, server.id = " + id + " and:");
    members.leavingVoters().stream()
        .filter(voter -> listed.server(voter) == null)
        .forEach(voter -> quorate.print("Add server " + voter + " to this list. It still votes."));
  }

  private void printSettings(ServerList list, String instruction) {
    quorate.print(instruction);
    quorate.print("  ensemble.servers = " + PeerAddress.print(list.peers()));
    List<PeerAddress> clientAddresses =
        list.servers().stream()
            .filter(server -> server.reachableClient() != null)
            .map(
                server ->
                    new PeerAddress(server.id(), Objects.requireNonNull(server.reachableClient())))
            .toList();
    if (!clientAddresses.isEmpty()) {
      quorate.print("  zookeeper.client.addresses = " + PeerAddress.print(clientAddresses));
    }
  }

  private ServerList read() throws InterruptedException {
    return read(quorate.client.connectAtRoot());
  }

  private static ServerList read(QuorateClient client) throws InterruptedException {
    client.sync();
    byte[] text = Objects.requireNonNull(client.get(ServerList.PATH).data());
    return ServerList.parse(new String(text, UTF_8));
  }

  private ServerList write(ServerList before, ServerList after) throws InterruptedException {
    QuorateClient client = quorate.client.connectAtRoot();
    try {
      if (after.equals(before)) {
        return after;
      }
      long zxid = client.set(ServerList.PATH, after.requireValid().toBytes()).mzxid();
      return new ServerList(after.servers(), zxid);
    } catch (BadVersionException e) {
      throw new CommandFailure(
          "somebody else has just changed the members; check them and try again");
    } catch (NoAuthException e) {
      throw new CommandFailure("a change of the members needs " + RIGHTS);
    } catch (BadArgumentsException e) {
      throw new CommandFailure(
          "members on other machines need peer.secret or peer.tls on all servers");
    }
  }

  private MemberComparison current(ServerList wanted) throws InterruptedException {
    return Objects.requireNonNull(poll(wanted, now -> true, false));
  }

  /** What a change waits for, as in "server 4 to vote". */
  private record Goal(int id, String text, Predicate<MemberComparison> isReached) {}

  private MemberComparison await(ServerList wanted, Goal goal) throws InterruptedException {
    return Objects.requireNonNull(await(wanted, goal, false));
  }

  /** Like {@link #poll}, and prints what it waits for. */
  private @Nullable MemberComparison await(ServerList wanted, Goal goal, boolean endsWithSilence)
      throws InterruptedException {
    quorate.context().printPhase("Waiting for server " + goal.id() + " " + goal.text());
    return poll(
        wanted, now -> now.followsTheRequest() && goal.isReached().test(now), endsWithSilence);
  }

  /**
   * Waits until a server that serves reports the expected members.
   *
   * @param endsWithSilence whether to return null if no server answers, or only a removed one
   */
  private @Nullable MemberComparison poll(
      ServerList wanted, Predicate<MemberComparison> done, boolean endsWithSilence)
      throws InterruptedException {
    long endNanos = System.nanoTime() + quorate.client.timeout().toNanos();
    while (true) {
      List<String> problems = new ArrayList<>();
      ServerStatus status = bestStatus(wanted, problems);
      if (isGone(status) && endsWithSilence) {
        return null;
      }
      MemberComparison members =
          status != null && status.serving() ? new MemberComparison(wanted, status) : null;
      if (members != null && members.knowsTheRequest() && done.test(members)) {
        return members;
      }
      if (System.nanoTime() - endNanos >= 0) {
        throw new CommandFailure(
            ExitCodes.UNAVAILABLE,
            members == null
                ? "cannot see the members: " + String.join("; ", problems)
                : "the change is stored, but not complete yet. The ensemble continues with it.\n"
                    + String.join("\n", members.table().lines()));
      }
      TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
    }
  }

  private static boolean isGone(@Nullable ServerStatus status) {
    return status == null || status.reason().contains("was removed from the ensemble");
  }

  /**
   * Asks all known servers. Prefers the leader, then a server that serves, then any member; null if
   * none answers.
   */
  private @Nullable ServerStatus bestStatus(ServerList wanted, List<String> problems)
      throws InterruptedException {
    Set<String> addresses = new LinkedHashSet<>(quorate.client.connectString().addresses());
    wanted.servers().stream()
        .map(ServerLine::reachableClient)
        .filter(Objects::nonNull)
        .forEach(address -> addresses.add(address.toString()));
    QuorateClientBuilder builder = quorate.client.builder().requestTimeout(STATUS_TIMEOUT);
    List<CompletableFuture<ServerStatus>> requests =
        addresses.stream()
            .flatMap(server -> Survey.addressesOf(server).values().stream())
            .map(builder.spi()::statusAsync)
            .toList();
    ServerStatus best = null;
    for (CompletableFuture<ServerStatus> request : requests) {
      try {
        ServerStatus status = request.get();
        if (!status.serving()) {
          problems.add("server " + status.serverId() + " " + status.reason());
        } else if (status.role().equals("leader")) {
          return status;
        }
        best = isGone(best) || status.serving() ? status : best;
      } catch (ExecutionException e) {
        problems.add(String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
      }
    }
    return best;
  }
}
