package io.quorate.server.zookeeper.config;

import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerLine;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Membership;
import io.quorate.server.storage.DirectoryOwner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the numbers that an earlier release gave to the servers of a {@code zoo.cfg}.
 *
 * <p>That release replaced the id 0 and ids above 255 by the highest free numbers up to 255, in the
 * same order. The log of such an ensemble contains these numbers, so it has to keep them. They come
 * from the data directory, because the file may list other servers by now.
 */
final class FormerIds {
  private static final int NUMBER_MAX = 255;

  /** No ensemble had so many servers that one got a lower number. */
  private static final int NUMBER_MIN = 224;

  private final @Nullable DirectoryOwner owner;
  private final List<ServerLine> written;
  private final TreeMap<Integer, Integer> numbers = new TreeMap<>();

  /**
   * @param owner of the data directory; null if it is new
   * @param written the servers in the file
   */
  FormerIds(@Nullable DirectoryOwner owner, List<ServerLine> written) {
    this.owner = owner;
    this.written = written.stream().sorted(Comparator.comparingInt(ServerLine::id)).toList();
    if (owner != null) {
      assignNumbers(owner.membership());
    }
  }

  private void assignNumbers(Membership membership) {
    TreeMap<Integer, HostPort> stored = new TreeMap<>();
    Stream.concat(membership.members().stream(), membership.removed().stream())
        .forEach(one -> stored.put(one.id(), new HostPort(one.host(), one.peerPort())));
    TreeSet<Integer> free = new TreeSet<>(stored.subMap(NUMBER_MIN, NUMBER_MAX + 1).keySet());
    free.removeIf(this::isWritten);
    List<Integer> unmatched = new ArrayList<>();
    for (ServerLine server : written) {
      if (!EnsembleMember.fitsOneByte(server.id()) && !stored.containsKey(server.id())) {
        free.stream()
            .filter(number -> server.peer().address().equals(stored.get(number)))
            .findFirst()
            .ifPresentOrElse(
                number -> numbers.put(server.id(), number), () -> unmatched.add(server.id()));
      }
    }
    // The files may spell an address differently. Then the order decides, unless a higher number
    // was left unused, which shows that an operator chose these ids.
    int unused = NUMBER_MAX;
    while (stored.containsKey(unused) || isWritten(unused)) {
      unused--;
    }
    free.headSet(unused).clear();
    free.removeIf(number -> numbers.containsValue(number) || membership.member(number) == null);
    for (int i = 0; i < unmatched.size() && !free.isEmpty(); i++) {
      numbers.put(unmatched.get(i), free.pollFirst());
    }
  }

  private boolean isWritten(int id) {
    return written.stream().anyMatch(server -> server.id() == id);
  }

  /** Returns the number of each renumbered server by its id in the file. */
  Map<Integer, Integer> numbers() {
    return numbers;
  }

  /** Returns the id under which this server runs, given the one in {@code myid}. */
  int ownNumber(int id) {
    // After a change of the members, the dynamic file has the numbers, but myid does not.
    boolean isStale = id >= 0 && !EnsembleMember.fitsOneByte(id) && !isWritten(id);
    return owner != null && isStale && owner.id() >= NUMBER_MIN && owner.id() <= NUMBER_MAX
        ? owner.id()
        : numbers.getOrDefault(id, id);
  }

  /** Returns the servers with the ids under which they run, sorted by them. */
  List<ServerLine> servers() {
    List<ServerLine> servers = new ArrayList<>();
    for (ServerLine server : written) {
      int id = numbers.getOrDefault(server.id(), server.id());
      servers.add(
          server.with(new PeerAddress(id, server.peer().address(), server.peer().observer())));
    }
    servers.sort(Comparator.comparingInt(ServerLine::id));
    return servers;
  }

  /** Returns a line for operators about each renumbered server. */
  List<String> notes() {
    return numbers.entrySet().stream()
        .map(
            one ->
                "server.%d runs as server %d, because an earlier release founded the ensemble with that number. Write %2$d into all zoo.cfg files and its myid before you start a server with an empty data directory"
                    .formatted(one.getKey(), one.getValue()))
        .toList();
  }
}
