package io.quorate.recipes.torture;

import io.quorate.client.Consistency;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.Kind;
import io.quorate.server.process.ServerProcesses;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Records the final state of a run. At this point no faults occur, no new work starts, and all
 * pending work must finish. Confined to the run's thread.
 */
final class Settlement {
  private static final String WHO = "run";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(100);

  private final ServerProcesses servers;
  private final List<ClientGroup> groups;
  private final HistoryFile history;

  Settlement(ServerProcesses servers, List<ClientGroup> groups, HistoryFile history) {
    this.servers = servers;
    this.groups = groups;
    this.history = history;
  }

  void await() throws IOException, InterruptedException {
    servers.awaitAllServing();
    tellAll(ClientProcess.SETTLE);
    try (QuorateClient client =
        QuorateClient.builder(servers.connectString())
            .clientName(WHO)
            .requestTimeout(TIMEOUT)
            .build()) {
      requireFreeLocks(client);
      compare(client);
    }
    List<Long> digests = servers.equalDigests();
    if (digests.stream().distinct().count() != 1) {
      note(Kind.UNEXPECTED, "digests", 0, "three equal ones expected, found " + digests);
    }
  }

  private void note(Kind kind, String subject, long value, String text) {
    history.note(WHO, kind, subject, 0, value, text);
  }

  private List<String> tellAll(String command) throws IOException, InterruptedException {
    for (ClientGroup group : groups) {
      group.tell(command);
    }
    List<String> lines = new ArrayList<>();
    for (ClientGroup group : groups) {
      lines.addAll(group.answer());
    }
    return lines;
  }

  /** All jobs have stopped, so a lock that is still held has leaked. */
  private void requireFreeLocks(QuorateClient client) throws IOException, InterruptedException {
    for (String path : LockJob.PATHS) {
      if (!soon(() -> places(client, path).isEmpty())) {
        note(Kind.UNEXPECTED, path, 0, "still taken by nobody: " + places(client, path));
      }
    }
  }

  private static List<String> places(QuorateClient client, String path)
      throws InterruptedException {
    try {
      return client.children(path, Consistency.LINEARIZABLE).names().stream()
          .filter(name -> !name.startsWith("~delay."))
          // This znode preserves the limit of the semaphore, and is no request.
          .filter(name -> !(path.equals(LockJob.POOL) && name.equals(".kept")))
          .toList();
    } catch (NoNodeException e) {
      return List.of();
    }
  }

  /**
   * Waits until all clients report the same state. Records their last reports even if they differ.
   */
  private void compare(QuorateClient client) throws IOException, InterruptedException {
    Znode count = client.join(client.getAsync(ConfigJob.COUNT, Consistency.LINEARIZABLE));
    byte[] data = Objects.requireNonNull(count.data(), "data");
    long committed = ConfigJob.Count.CODEC.decode(data).number();
    String live = live();
    note(Kind.COMMITTED, ConfigJob.COUNT, committed, "");
    note(Kind.LIVE, DiscoveryJob.SERVICE, 0, live);
    note(Kind.TO_DIVIDE, PartitionJob.PATH, 0, PartitionJob.ITEMS);
    List<Entry> reports = new ArrayList<>();
    soon(
        () -> {
          reports.clear();
          for (String line : tellAll(ClientProcess.REPORT)) {
            reports.add(Objects.requireNonNull(Entry.parse(line), line));
          }
          return PartitionJob.isDivided(reports)
              && reports.stream()
                  .allMatch(
                      report ->
                          switch (report.kind()) {
                            case SETTLED -> report.value() == committed;
                            case FOUND -> report.text().equals(live);
                            default -> true;
                          });
        });
    reports.forEach(history::write);
  }

  /** The instances of all clients, in the format of {@link DiscoveryJob}. */
  private String live() {
    List<String> live = new ArrayList<>();
    for (ClientGroup group : groups) {
      for (int client = 1; client <= group.orders().clients(); client++) {
        int port = DiscoveryJob.port(group.orders().incarnation());
        live.add(DiscoveryJob.text(group.orders().clientId(client), port));
      }
    }
    return live.stream().sorted().collect(Collectors.joining(" "));
  }

  /** A condition to wait for. */
  private interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  /** Returns whether the condition becomes true before the timeout. */
  private static boolean soon(Condition condition) throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() - endNanos > 0) {
        return false;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    return true;
  }
}
