package io.quorate.server.zookeeper.config;

import io.quorate.server.config.HostPort;
import java.util.List;
import java.util.Map;

/**
 * The servers of a ZooKeeper ensemble, as the files of one of them list them.
 *
 * @param addresses where the servers listen as long as they run
 * @param settings the lines that define the members and their quorums
 */
public record ZooKeeperMembers(List<HostPort> addresses, Map<String, String> settings) {
  /** For a server without a configuration of ZooKeeper. */
  public static final ZooKeeperMembers UNKNOWN = new ZooKeeperMembers(List.of(), Map.of());

  public ZooKeeperMembers {
    addresses = List.copyOf(addresses);
    settings = Map.copyOf(settings);
  }

  public boolean lists(String host) {
    return addresses.stream().anyMatch(address -> address.host().equals(host));
  }

  public boolean isEnsemble() {
    return settings.keySet().stream().filter(key -> key.startsWith("server.")).count() > 1;
  }

  /** Returns false if groups or an oracle let a minority of the voters acknowledge a write. */
  public boolean needsMajority() {
    return settings.keySet().stream().noneMatch(key -> key.matches("group\\..*|oraclePath"));
  }
}
