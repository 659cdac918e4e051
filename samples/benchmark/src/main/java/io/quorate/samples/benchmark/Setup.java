package io.quorate.samples.benchmark;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The conditions under which the processes of all sides run.
 *
 * @param znodes for the workloads with many of them
 * @param serverFlags JVM options of the servers
 * @param network between the servers; empty for plain loopback
 * @param probes a directory with classes that replace those of the class path
 */
record Setup(
    int znodes, List<String> serverFlags, Optional<Network> network, Optional<Path> probes) {

  Setup(int znodes, List<String> serverFlags) {
    this(znodes, serverFlags, Optional.empty(), Optional.empty());
  }

  Setup with(Network delay) {
    return new Setup(znodes, serverFlags, Optional.of(delay), probes);
  }

  Setup withProbes(Path directory) {
    return new Setup(znodes, serverFlags, network, Optional.of(directory));
  }

  /** Returns the host at which a server reaches the other servers. */
  String peerHost() {
    return network.isPresent() ? Network.FAR : Network.NEAR;
  }
}
