package io.quorate.server.sim;

import io.quorate.server.peer.PeerTransport;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.transport.peer.DamagedStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the links between servers. Each pair has one FIFO connection, which the server with the
 * higher id dials. Each direction can be blocked, and each connection can be cut. The two sides
 * notice a lost connection at different times.
 */
final class PeerNetwork {
  private static final long DIAL_EVERY_NANOS = 40_000_000L;

  /** The same value as in the real transport. */
  private static final int BEATS = 4;

  private static final long BEAT_NANOS = 1_250_000_000L;

  private final Scheduler scheduler;
  private final SimConfig config;
  private final Xoshiro256 random;
  private final Machine[] machines;
  private final Link[][] links;
  private final int[][] blocks;
  private final long[][] slowNanos;
  private final long[] refusesUntil;

  /** The link between two servers. Side 0 has the lower id. Side 1 has the higher id and dials. */
  private final class Link {
    final int[] ids;
    final boolean[] up = new boolean[2];

    /**
     * How many connections were reported to each side, and how many of them its node has processed.
     */
    final long[] told = new long[2];

    final long[] seen = new long[2];
    final Pipe[] pipes = new Pipe[2];
    final List<List<byte[]>> queued = List.of(new ArrayList<>(), new ArrayList<>());
    long generation;

    /** The newest generation of the connection that was reported to each side. */
    final long[] toldGeneration = new long[2];

    boolean dialling;

    /** For each receiving side, whether a byte is about to be corrupted or has been. */
    final boolean[] damages = new boolean[2];

    final @Nullable DamagedStream[] damaged = new DamagedStream[2];

    Link(int low, int high) {
      ids = new int[] {low, high};
    }

    int side(int id) {
      return ids[0] == id ? 0 : 1;
    }

    Machine machine(int side) {
      return machines[ids[side]];
    }

    boolean isBlocked() {
      return blocks[ids[0]][ids[1]] > 0 || blocks[ids[1]][ids[0]] > 0;
    }

    private boolean canConnect() {
      return machine(0).isUp()
          && machine(1).isUp()
          && (machine(0).knows(ids[1]) || machine(1).knows(ids[0]))
          && !isBlocked()
          && scheduler.now() >= refusesUntil[ids[0]];
    }

    /** The dialer tries again whenever it has no connection. */
    void dial() {
      if (!dialling && !up[1] && canConnect()) {
        dialling = true;
        long attempt = generation;
        scheduler.after(delay(ids[1], ids[0]) * 2, () -> establish(attempt));
      }
    }

    private void establish(long attempt) {
      dialling = false;
      if (generation != attempt || up[1] || !canConnect()) {
        return;
      }
      down(0, "replaced by a newer connection");
      if (!machine(0).isUp()) {
        return; // the process died while handling the event
      }
      generation++;
      long incarnation = generation;
      for (int side = 0; side < 2; side++) {
        damages[side] = false;
        damaged[side] = null;
        int from = side;
        int to = 1 - side;
        pipes[side] =
            new Pipe(
                scheduler,
                () -> delay(ids[from], ids[to]),
                () -> blocks[ids[from]][ids[to]] > 0,
                new Pipe.Sink() {
                  @Override
                  public void message(byte[] bytes) {
                    arrived(incarnation, to, bytes);
                  }

                  @Override
                  public void end() {
                    if (generation == incarnation) {
                      down(to, "connection reset by peer");
                    }
                  }
                });
      }
      up(0);
      // The dialer learns of the connection a moment later. Messages from side 0 wait in the stream
      // until then.
      scheduler.after(
          delay(ids[0], ids[1]),
          () -> {
            if (generation != incarnation || toldGeneration[1] == incarnation) {
              return;
            }
            if (machine(1).isUp() && up[0]) {
              up(1);
            } else {
              breakFrom(1);
            }
          });
    }

    private void up(int side) {
      up[side] = true;
      toldGeneration[side] = generation;
      told[side]++;
      queued.get(side).clear();
      scheduler.trace().add(scheduler.now(), Trace.Kind.LINK, ids[side], ids[1 - side], 1);
      machine(side).process().linkUp(ids[1 - side]);
      listen(generation, side, 0);
    }

    /**
     * Like the real transport, closes a connection on which no complete frame arrives for too long.
     */
    private void listen(long incarnation, int side, int silentBeats) {
      scheduler.after(
          BEAT_NANOS,
          () -> {
            if (generation != incarnation || !up[side]) {
              return;
            }
            int silent = hears(side) ? 0 : silentBeats + 1;
            if (silent < BEATS) {
              listen(incarnation, side, silent);
            } else {
              scheduler.coverage().hit(CoveragePoint.SILENT_LINK_CLOSED);
              down(side, "heard nothing for 5000 ms");
            }
          });
    }

    private boolean hears(int side) {
      return machine(1 - side).isUp()
          && up[1 - side]
          && damaged[side] == null
          && !pipes[1 - side].isClosed()
          && blocks[ids[1 - side]][ids[side]] == 0;
    }

    /** Whether both servers run, and one of them has not yet noticed that the link is broken. */
    boolean isBrokenUnnoticed() {
      return machine(0).isUp()
          && machine(1).isUp()
          && ((up[0] && !hears(0)) || (up[1] && !hears(1)));
    }

    void down(int side, String reason) {
      queued.get(side).clear();
      if (up[side]) {
        up[side] = false;
        scheduler.trace().add(scheduler.now(), Trace.Kind.LINK, ids[side], ids[1 - side], 0);
        machine(side).process().linkDown(ids[1 - side], reason);
      }
      if (pipes[side] != null) {
        pipes[side].end();
      }
    }

    private void arrived(long incarnation, int to, byte[] bytes) {
      if (generation != incarnation) {
        scheduler.coverage().hit(CoveragePoint.OLD_CONNECTION_DROPPED);
        return;
      }
      if (!up[to]) {
        if (to == 1 && toldGeneration[1] != incarnation && machine(1).isUp()) {
          // This side does not know yet that the connection is up. The machine's backlog keeps the
          // order.
          up(1);
        } else {
          breakFrom(to);
          return;
        }
      }
      if (damages[to] && damaged[to] == null) {
        damaged[to] = new DamagedStream();
      }
      DamagedStream stream = damaged[to];
      if (stream == null) {
        deliver(to, bytes);
        return;
      }
      int damagedByte = damages[to] ? random.below(DamagedStream.frameBytes(bytes)) : -1;
      damages[to] = false;
      for (byte[] message : stream.send(bytes, damagedByte, 1 << random.below(8))) {
        deliver(to, message);
      }
      if (stream.isEnded() && generation == incarnation) {
        scheduler.coverage().hit(CoveragePoint.WIRE_ERROR_FOUND);
        down(to, "a frame does not fit its checksum");
      }
    }

    private void deliver(int to, byte[] bytes) {
      scheduler.trace().add(scheduler.now(), Trace.Kind.PEER, ids[to], ids[1 - to], bytes.length);
      machine(to).process().received(ids[1 - to], bytes);
    }

    /** Breaks the connection so that only {@code side} notices. */
    void halfOpen(int side) {
      if (pipes[0] != null && pipes[1] != null) {
        pipes[0].close();
        pipes[1].close();
        down(side, "connection timed out");
      }
    }

    /** Tells the other side that {@code side} no longer has this connection. */
    private void breakFrom(int side) {
      Pipe back = pipes[side];
      if (back != null) {
        back.end();
      }
    }

    /**
     * Cuts the connection. Side {@code first} notices first, and the newest messages to the other
     * side may be lost.
     */
    void cut(int first) {
      if (pipes[0] == null) {
        return;
      }
      for (Pipe pipe : pipes) {
        pipe.dropNewest(random.below(pipe.inFlight() + 1));
      }
      down(first, "connection cut");
    }

    /** The process at {@code side} has died. */
    void died(int side, boolean silently) {
      up[side] = false;
      queued.get(side).clear();
      seen[side] = told[side];
      if (pipes[side] != null) {
        pipes[1 - side].close();
        if (silently) {
          pipes[side].dropNewest(random.below(pipes[side].inFlight() + 1));
        } else {
          pipes[side].end();
        }
      }
    }

    /** The process at {@code side} has started, which resets its older connections. */
    void started(int side) {
      long incarnation = generation;
      if (up[1 - side]) {
        scheduler.after(
            delay(ids[side], ids[1 - side]) * 4,
            () -> {
              if (generation == incarnation && !up[side]) {
                down(1 - side, "connection reset by peer");
              }
            });
      }
    }

    void pump() {
      for (Pipe pipe : pipes) {
        if (pipe != null) {
          pipe.pump();
        }
      }
    }
  }

  PeerNetwork(Scheduler scheduler, SimConfig config, Machine[] machines) {
    this.scheduler = scheduler;
    this.config = config;
    this.random = scheduler.random("net/peers");
    this.machines = machines;
    int count = machines.length;
    links = new Link[count][count];
    blocks = new int[count][count];
    slowNanos = new long[count][count];
    refusesUntil = new long[count];
    for (int low = 1; low < count; low++) {
      for (int high = low + 1; high < count; high++) {
        Link link = new Link(low, high);
        links[low][high] = link;
        links[high][low] = link;
        dialNow(link);
      }
    }
  }

  private void dialNow(Link link) {
    link.dial();
    scheduler.after(random.around(DIAL_EVERY_NANOS), () -> dialNow(link));
  }

  private long delay(int from, int to) {
    return random.around(config.networkDelayNanos()) + slowNanos[from][to];
  }

  /**
   * The node learns that the link is up, possibly late because of a pause. Messages that it sent
   * before belong to an earlier connection and are lost.
   */
  void heardOfLink(int id, int peer) {
    Link link = links[id][peer];
    link.seen[link.side(id)]++;
  }

  /** Returns the transport for one incarnation of a server. */
  PeerTransport transportOf(Machine machine, long incarnation) {
    int id = machine.id();
    return new PeerTransport() {
      @Override
      public void connect(List<EnsembleMember> peers) {
        for (Link link : links[id]) {
          if (link != null && link.up[link.side(id)]) {
            int peer = link.ids[1 - link.side(id)];
            if (machine.knows(peer) != peers.stream().anyMatch(one -> one.id() == peer)) {
              scheduler.after(0, () -> link.down(link.side(id), "is now known, or no longer"));
            }
          }
        }
        machine.setPeers(peers);
      }

      @Override
      public void send(int peer, byte[] body) {
        machine.crashes().beforeEffect(incarnation);
        Link link = links[id][peer];
        int side = link.side(id);
        if (link.up[side] && link.seen[side] == link.told[side]) {
          link.queued.get(side).add(body.clone());
        }
      }

      @Override
      public boolean hasAnsweredAllCalls() {
        return true;
      }

      @Override
      public void flush() {
        for (int peer = 1; peer < machines.length; peer++) {
          if (peer != id) {
            Link link = links[id][peer];
            int side = link.side(id);
            for (byte[] body : link.queued.get(side)) {
              link.pipes[side].send(body);
            }
            link.queued.get(side).clear();
          }
        }
      }

      @Override
      public void reset(int peer, String reason) {
        scheduler.note("n" + id + " resets its link to n" + peer + ": " + reason);
        Link link = links[id][peer];
        scheduler.after(0, () -> link.down(link.side(id), reason));
      }
    };
  }

  /**
   * Handles the death of a server process. If {@code silently}, as in a power failure, its peers
   * are not notified.
   */
  void died(int id, boolean silently) {
    for (int peer = 1; peer < machines.length; peer++) {
      if (peer != id) {
        links[id][peer].died(links[id][peer].side(id), silently);
      }
    }
  }

  void started(int id) {
    for (int peer = 1; peer < machines.length; peer++) {
      if (peer != id) {
        links[id][peer].started(links[id][peer].side(id));
      }
    }
  }

  /** Cuts the connection between two servers. Server {@code first} notices first. */
  void cut(int first, int second) {
    Link link = links[first][second];
    link.cut(link.side(first));
  }

  /** Breaks the connection between two servers so that only {@code first} notices. */
  void halfOpen(int first, int second) {
    Link link = links[first][second];
    link.halfOpen(link.side(first));
  }

  /** Whether a fault goes on because a server has not yet noticed that its link is broken. */
  boolean hasUnnoticedBreak() {
    for (int low = 1; low < machines.length; low++) {
      for (int high = low + 1; high < machines.length; high++) {
        if (links[low][high].isBrokenUnnoticed()) {
          return true;
        }
      }
    }
    return false;
  }

  /** Corrupts one byte of the next message in this direction. */
  void damage(int from, int to) {
    Link link = links[from][to];
    link.damages[link.side(to)] = true;
  }

  /** Makes a server refuse connections for the given time. */
  void refuse(int id, long nanos) {
    refusesUntil[id] = scheduler.now() + nanos;
  }

  /** Adds a block to one direction. Blocks are counted. */
  void block(int from, int to) {
    blocks[from][to]++;
  }

  /** Removes one block from this direction. */
  void unblock(int from, int to) {
    blocks[from][to]--;
    links[from][to].pump();
  }

  void blockFor(int from, int to, long nanos) {
    block(from, to);
    scheduler.after(nanos, () -> unblock(from, to));
  }

  /** Adds a delay to one direction. */
  void slow(int from, int to, long nanos) {
    slowNanos[from][to] = nanos;
  }

  boolean isBlocked(int from, int to) {
    return blocks[from][to] > 0;
  }
}
