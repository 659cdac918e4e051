package io.quorate.samples.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One round of a workload on one side. */
final class Round {
  private final Side side;
  private final Coordinator coordinator;
  private final String name;
  private final int number;
  private long nanos;
  private final List<String> addresses;
  private final List<ProcessHandle> servers;
  private long cpuBefore;

  /**
   * @param name for znodes that no other round uses
   * @param number from 1; rounds up to 0 warm up, and their results do not count
   * @param nanos how long the round lasts, roughly
   * @param addresses of the servers, for clients
   * @param servers their process ids, in the same order
   */
  Round(
      Side side,
      Coordinator coordinator,
      String name,
      int number,
      long nanos,
      List<String> addresses,
      List<Long> servers) {
    this.addresses = addresses;
    this.side = side;
    this.coordinator = coordinator;
    this.name = name;
    this.number = number;
    this.nanos = nanos;
    this.servers = servers.stream().map(ProcessHandle::of).flatMap(Optional::stream).toList();
    prepared();
  }

  Side side() {
    return side;
  }

  Coordinator coordinator() {
    return coordinator;
  }

  /** Returns the client library, for a workload that needs a tree of znodes. */
  TreeCoordinator contender() {
    return (TreeCoordinator) coordinator;
  }

  String name() {
    return name;
  }

  String lockPath() {
    return "/locks/" + name;
  }

  int number() {
    return number;
  }

  long nanos() {
    return nanos;
  }

  /** Returns the process id of the leader, or those of the followers in their order. */
  List<Long> pids(boolean ofLeader) throws IOException {
    List<Long> pids = new ArrayList<>();
    for (int i = 0; i < addresses.size(); i++) {
      if (side.isLeader(addresses.get(i)) == ofLeader) {
        pids.add(servers.get(i).pid());
      }
    }
    return pids;
  }

  void lengthen(int factor) {
    nanos *= factor;
  }

  /** Marks the end of the preparation. The servers' processor time until now does not count. */
  void prepared() {
    cpuBefore = cpuNanos();
  }

  /** Adds the processor time of the servers to a result that has none. */
  Measured withCpu(Measured measured) {
    return measured.cpuNanos() != 0 ? measured : measured.withCpu(cpuNanos() - cpuBefore);
  }

  /** Returns the processor time of the servers and of this process so far. */
  long cpuNanosWithClients() {
    return cpuNanos()
        + ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  private long cpuNanos() {
    return servers.stream()
        .mapToLong(server -> server.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
        .sum();
  }
}
