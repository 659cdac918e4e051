package io.quorate.server.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The links that are up, and what the servers at their other ends said of themselves. */
final class Peers {
  private static final int INCARNATIONS_KEPT = 8;

  private static final class Link {
    private Message.@Nullable Hello hello;
    private DiskSpace space = DiskSpace.UNKNOWN;
  }

  private final TreeMap<Integer, Link> links = new TreeMap<>();

  /** The incarnations that each peer has reported, the current one last. */
  private final TreeMap<Integer, List<Long>> incarnations = new TreeMap<>();

  /** The servers that this one connects to. */
  private List<EnsembleMember> servers = List.of();

  void know(List<EnsembleMember> known) {
    servers = known;
  }

  /** Whether neither the configuration nor a membership names the peer. */
  boolean isStranger(int peer) {
    for (int i = 0; i < servers.size(); i++) { // asked for every message: no iterator
      if (servers.get(i).id() == peer) {
        return false;
      }
    }
    return true;
  }

  void up(int peer) {
    links.put(peer, new Link());
  }

  void down(int peer) {
    links.remove(peer);
  }

  boolean isUp(int peer) {
    return links.containsKey(peer);
  }

  /** Whether each peer with a link has introduced itself. */
  boolean haveAllGreeted() {
    return links.values().stream().allMatch(link -> link.hello != null);
  }

  /** Ids of all peers with a link, ascending. */
  List<Integer> up() {
    return List.copyOf(links.keySet());
  }

  /**
   * A peer with a link introduced itself.
   *
   * @return whether it has returned to an earlier incarnation, so that two processes must be using
   *     its id
   */
  boolean said(int peer, Message.Hello hello) {
    link(peer).hello = hello;
    if (isStranger(peer)) {
      return false;
    }
    List<Long> known = incarnations.computeIfAbsent(peer, id -> new ArrayList<>());
    long incarnation = hello.incarnation();
    if (incarnation == 0 || (!known.isEmpty() && known.get(known.size() - 1) == incarnation)) {
      return false;
    }
    boolean back = known.remove((Long) incarnation);
    known.add(incarnation);
    if (known.size() > INCARNATIONS_KEPT) {
      known.remove(0);
    }
    return back;
  }

  /** What that peer said, or null. */
  Message.@Nullable Hello hello(int peer) {
    return link(peer).hello;
  }

  void reported(int peer, DiskSpace space) {
    link(peer).space = space;
  }

  /** Room of that peer's disk, as it said last. */
  DiskSpace space(int peer) {
    return link(peer).space;
  }

  private Link link(int peer) {
    Link link = links.get(peer);
    return link == null ? new Link() : link;
  }
}
