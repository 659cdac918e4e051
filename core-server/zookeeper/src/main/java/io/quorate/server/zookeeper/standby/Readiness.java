package io.quorate.server.zookeeper.standby;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.security.Security;
import io.quorate.server.zookeeper.config.ZooCfg;
import io.quorate.server.zookeeper.config.ZooKeeperMembers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets the standbys check each other while ZooKeeper runs. They use the TLS and the secret of the
 * later ensemble, but other ports, because ZooKeeper's leader needs its peer port. Each standby
 * writes the states of all into a file, for {@code quorate status}.
 */
public final class Readiness implements AutoCloseable {
  private static final String READY = "is ready to take over";
  private static final String READY_IF_EMPTY = READY + " with the data of the others";
  private static final String NOT_READY = "is NOT READY: ";
  private static final String FILE = "quorate-standby";
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final ServerConfig config;
  private final ZooKeeperMembers members;
  private final String voters;
  private final int portOffset;
  private final Path file;

  private @Nullable Security security;
  private @Nullable StandbyLinks links;

  /** The event loop reads it. */
  private volatile String state = NOT_READY + "it is still checking";

  Readiness(ServerConfig config, ZooCfg.@Nullable Translated cfg, Path zooKeeperData) {
    this.config = cfg == null ? config.with("ensemble.servers", List.of(config.self())) : config;
    members = cfg == null ? ZooKeeperMembers.UNKNOWN : cfg.members();

    voters = Comparison.describeVoters(config, members);
    portOffset = cfg == null ? 0 : cfg.standbyPortOffset();
    file = zooKeeperData.resolve(FILE);
  }

  /**
   * Asks the other standbys, and returns the state of the whole takeover.
   *
   * @param found the problems of this server
   */
  String update(List<String> found, boolean hasData) {
    List<String> problems = new ArrayList<>(found);
    SortedMap<Integer, String> states = new TreeMap<>();
    try {
      for (PeerAddress other : config.ensemble().servers()) {
        if (other.id() != config.serverId()) {
          states.put(other.id(), ask(other, problems));
        }
      }
    } catch (UncheckedIOException | IllegalArgumentException e) {
      close();
      problems.add(
          "it cannot call the other standbys. Set another quorate.standby.port.offset on all hosts:"
              + " "
              + e.getMessage());
    }
    long empty =
        Comparison.votersOf(config).stream()
            .filter(id -> READY_IF_EMPTY.equals(states.get(id)))
            .count();
    if (!hasData
        && Comparison.votersOf(config).size() - empty <= Comparison.neededCopies(config, members)) {
      problems.add("it has no data of ZooKeeper, and too few others have");
    }
    state =
        problems.isEmpty()
            ? (hasData ? READY : READY_IF_EMPTY)
            : NOT_READY + String.join("; ", problems).replace('\n', ' ');
    states.put(config.serverId(), state);
    List<String> lines =
        states.entrySet().stream()
            .map(it -> "standby " + it.getKey() + " " + it.getValue())
            .toList();
    try {
      Files.move(Files.write(file.resolveSibling(FILE + ".tmp"), lines), file, ATOMIC_MOVE);
    } catch (IOException e) {
      return NOT_READY + "it cannot write " + file + ": " + e;
    }
    return !problems.isEmpty()
        ? state
        : lines.stream()
            .filter(line -> !isReady(line))
            .findFirst()
            .map(line -> NOT_READY + line)
            .orElse(READY);
  }

  private String ask(PeerAddress other, List<String> problems) {
    byte[] answer = links().statusOf(other.id(), TIMEOUT).join();
    if (answer == null) {
      String advice = "start it, and open " + shifted(other).address() + " for the other servers";
      problems.add(
          "it has no link with standby "
              + other.id()
              + ": "
              + links().refusalOf(other.id()).orElse(advice));
      return "does not answer";
    }
    String[] parts = new String(answer, UTF_8).split("\n", 2);
    if (!parts[0].equals(voters)) {
      problems.add(
          "it has the voters %s, but standby %d has %s".formatted(voters, other.id(), parts[0]));
    }
    return parts[parts.length - 1];
  }

  private StandbyLinks links() {
    if (links == null) {
      List<PeerAddress> servers = config.ensemble().servers().stream().map(this::shifted).toList();
      security =
          new Security(
              config.with(
                  "ensemble.servers", servers, "peer.port", config.ensemble().port() + portOffset));
      links =
          new StandbyLinks(security, () -> (voters + "\n" + state).getBytes(UTF_8), () -> false);
    }
    return links;
  }

  private PeerAddress shifted(PeerAddress server) {
    return new PeerAddress(
        server.id(),
        new HostPort(server.address().host(), server.address().port() + portOffset),
        server.observer());
  }

  /** Returns whether a line of {@link #await} says that its standby is ready. */
  public static boolean isReady(String line) {
    return line.matches("standby \\d+ " + READY + ".*");
  }

  /**
   * Waits for the next check of the standby on this host.
   *
   * @param zooKeeperData ZooKeeper's {@code dataDir}
   * @return a line for each server; none if no standby has reported in time
   */
  public static List<String> await(Path zooKeeperData, Duration timeout)
      throws InterruptedException {
    Path file = zooKeeperData.resolve(FILE);
    long before = file.toFile().lastModified();
    for (long end = System.nanoTime() + timeout.toNanos(); System.nanoTime() - end < 0; ) {
      if (file.toFile().lastModified() != before) {
        try {
          return Files.readAllLines(file);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      TimeUnit.MILLISECONDS.sleep(50);
    }
    return List.of();
  }

  @Override
  public void close() {
    Optional.ofNullable(links).ifPresent(StandbyLinks::close);
    Optional.ofNullable(security).ifPresent(Security::close);
    links = null;
  }
}
