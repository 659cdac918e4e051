package io.quorate.server.sim;

import io.quorate.server.storage.file.SimDisk;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The actions that can be applied to a run, most of which are faults. Each has named parameters, so
 * that one line of a {@link Scenario} describes it completely. Times are in milliseconds.
 */
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable, and the effects are stateless
enum StepKind {
  /** A client sets the data of a znode. */
  WRITE("client", (run, v) -> client(run, v).write()),

  /** A process dies now. */
  CRASH(
      "server unsynced down-millis",
      (run, v) -> server(run, v).dieAndRestart(UnsyncedData.parse(v.get(1)), nanos(v, 2))),

  /** A process dies at a future disk operation. 0 is the next one. */
  CRASH_AT_DISK(
      "server operation unsynced down-millis",
      (run, v) ->
          server(run, v)
              .crashes()
              .dieAtDiskOperation(number(v, 1), UnsyncedData.parse(v.get(2)), nanos(v, 3))),

  /** A process dies at a future effect, such as a message or disk work. 0 is the next one. */
  CRASH_AT_EFFECT(
      "server effect unsynced down-millis",
      (run, v) ->
          server(run, v)
              .crashes()
              .dieAtEffect(number(v, 1), UnsyncedData.parse(v.get(2)), nanos(v, 3))),

  /** A process hands over, moves its clients and ends. */
  SHUTDOWN("server down-millis", (run, v) -> server(run, v).process().shutDown(nanos(v, 1))),

  /** A process is paused. */
  PAUSE("server millis", (run, v) -> server(run, v).process().pause(nanos(v, 1))),

  /** The connection between two servers is cut. The first server notices first. */
  CUT("server peer", (run, v) -> run.network().cut(number(v, 0), number(v, 1))),

  /** Traffic from some servers to others is blocked, in both directions if "both" is set. */
  BLOCK("from to both millis", StepKind::block),

  /** A disk gets an additional delay. */
  SLOW_DISK(
      "server by-millis millis",
      (run, v) -> {
        Machine machine = server(run, v);
        machine.disk().slowDown(nanos(v, 1));
        run.scheduler().after(nanos(v, 2), () -> machine.disk().slowDown(0));
      }),

  /** A disk completes nothing. */
  HANG_DISK("server millis", (run, v) -> server(run, v).disk().sicken(0, nanos(v, 1))),
  /** An episode of {@link SickDisks}. With 0 as the time of a sync, the disks hang. */
  SICK_DISKS(
      "servers sync-millis leader-dies millis",
      (run, v) -> run.sickDisks().begin(servers(run, v), nanos(v, 1), yes(v, 2), nanos(v, 3))),
  /** Another program fills a disk for a while and leaves the given number of bytes free. */
  FILL_DISK(
      "server bytes reserve-holds millis",
      (run, v) -> server(run, v).disk().fill(number(v, 1), yes(v, 2), nanos(v, 3))),

  /** A server loses its disk, unless too many disks are already lost. */
  WIPE(
      "server down-millis",
      (run, v) -> {
        if (run.mayLoseDisk(server(run, v))) {
          server(run, v).wipe(nanos(v, 1));
        }
      }),

  /**
   * Durable data is damaged, unless too many disks are already lost. The number selects the place.
   */
  DAMAGE(
      "server kind draw down-millis",
      (run, v) -> {
        if (run.mayLoseDisk(server(run, v))) {
          Xoshiro256 draw = Xoshiro256.ofSeed(Long.parseLong(v.get(2)));
          server(run, v).disk().damage(DiskDamage.ofWord(v.get(1)), draw, nanos(v, 3));
        }
      }),

  /**
   * A disk is reverted to its content at the previous such step, unless too many disks are already
   * lost.
   */
  OLD_IMAGE(
      "server down-millis",
      (run, v) -> {
        if (run.mayLoseDisk(server(run, v))) {
          server(run, v).disk().restoreOldImage(nanos(v, 1));
        }
      }),

  /** A disk operation of the given kind fails once, after the given number of operations. */
  IO_ERROR(
      "server operation after",
      (run, v) ->
          server(run, v)
              .crashes()
              .failAfter(
                  SimDisk.Operation.valueOf(v.get(1).toUpperCase(Locale.ROOT)), number(v, 2))),

  /** A process dies now and after each of its next starts, the given number of times. */
  CRASH_LOOP("server times", (run, v) -> server(run, v).crashes().dieAgainAndAgain(number(v, 1))),

  /** A process dies when it next cuts its log or replaces its history. */
  CRASH_AT_CHANGE("server", (run, v) -> server(run, v).crashes().dieAtNextChangeOfHistory()),

  /** A connection of two servers ends, and the second one does not notice. */
  HALF_OPEN("server peer", (run, v) -> run.network().halfOpen(number(v, 0), number(v, 1))),

  /** A byte is corrupted in transit from one server to another. */
  WIRE_ERROR("server peer", (run, v) -> run.network().damage(number(v, 0), number(v, 1))),

  /** Messages from one server to another get an additional delay. */
  SLOW_LINK(
      "server peer by-millis millis",
      (run, v) -> {
        run.network().slow(number(v, 0), number(v, 1), nanos(v, 2));
        run.scheduler().after(nanos(v, 3), () -> run.network().slow(number(v, 0), number(v, 1), 0));
      }),

  /** A server accepts no connections. */
  REFUSE(
      "server millis",
      (run, v) -> {
        run.network().refuse(number(v, 0), nanos(v, 1));
        run.clientNetwork().refuse(number(v, 0), nanos(v, 1));
      }),

  /** A client violates the protocol. The number selects the violation. */
  STRANGER(
      "server draw",
      (run, v) ->
          new MisbehavingClient(
              run.scheduler(),
              run.clientNetwork(),
              number(v, 0),
              run.timeoutNanos() / SimConfig.MILLI,
              Xoshiro256.ofSeed(Long.parseLong(v.get(1))))),

  /** An operator asks a server to change the members. The number selects the change. */
  CHANGE_MEMBERS(
      "server draw",
      (run, v) -> run.operator().change(number(v, 0), Xoshiro256.ofSeed(Long.parseLong(v.get(1))))),

  /** A server's state is corrupted, unless too many servers have already lost data. */
  ALTER(
      "server",
      (run, v) -> {
        if (run.mayLoseDisk(server(run, v))) {
          server(run, v).corruption().alterNext();
        }
      }),

  /** A server's monotonic clock jumps ahead, and its wall clock jumps in either direction. */
  LEAP(
      "server by-millis wall-millis",
      (run, v) -> {
        server(run, v).clock().leap(nanos(v, 1));
        server(run, v).clock().setWall(number(v, 2));
      }),

  /** Clients read from this server linearizably and write to the others. */
  PROBE("server millis", (run, v) -> run.probe(number(v, 0), nanos(v, 1))),

  /** A client's connection is cut. */
  CLIENT_CUT("client", (run, v) -> client(run, v).cut()),

  /** A client is paused. */
  CLIENT_PAUSE("client millis", (run, v) -> client(run, v).pause(nanos(v, 1))),

  /** A client is cut off from one server, or from all if it is 0. */
  CLIENT_ISOLATE(
      "client server out in millis",
      (run, v) -> client(run, v).isolate(number(v, 1), yes(v, 2), yes(v, 3), nanos(v, 4))),

  /** A client writes and ends its session, without waiting for an answer. */
  CLIENT_CLOSE("client", (run, v) -> client(run, v).writeAndClose()),

  /** A client dies; another one takes its place. */
  CLIENT_CRASH("client down-millis", (run, v) -> client(run, v).die(nanos(v, 1)));

  /** Executes a step with the values of its parameters, in order. */
  private interface Effect {
    void apply(Simulation run, List<String> values);
  }

  private static final Set<String> SERVERS = Set.of("server", "servers", "peer", "from", "to");

  private final List<String> parameters;
  private final Effect effect;

  StepKind(String parameters, Effect effect) {
    this.parameters = List.of(parameters.split(" "));
    this.effect = effect;
  }

  List<String> parameters() {
    return parameters;
  }

  /** How long the action lasts with these parameter values. Returns 0 if it has no duration. */
  long lastsNanos(List<String> values) {
    int at = parameters.indexOf("millis");
    return at < 0 ? 0 : nanos(values, at);
  }

  boolean namesServers(int parameter) {
    return SERVERS.contains(parameters.get(parameter));
  }

  /** Simple values for a parameter, the simplest first. */
  List<String> plainValues(int parameter) {
    String name = parameters.get(parameter);
    if (name.equals("unsynced")) {
      return List.of("kept", "0");
    }
    return name.endsWith("millis") ? List.of("1000", "500", "100", "10") : List.of();
  }

  void apply(Simulation run, List<String> values) {
    effect.apply(run, values);
  }

  private static void block(Simulation run, List<String> v) {
    List<String> from = List.of(v.get(0).split(","));
    List<String> to = List.of(v.get(1).split(","));
    for (String one : from) {
      for (String other : to) {
        run.network().blockFor(Integer.parseInt(one), Integer.parseInt(other), nanos(v, 3));
        if (yes(v, 2)) {
          run.network().blockFor(Integer.parseInt(other), Integer.parseInt(one), nanos(v, 3));
        }
      }
    }
  }

  private static Machine server(Simulation run, List<String> values) {
    return run.machines().get(number(values, 0) - 1);
  }

  private static List<Machine> servers(Simulation run, List<String> values) {
    return Stream.of(values.get(0).split(",")).map(id -> server(run, List.of(id))).toList();
  }

  private static SimClient client(Simulation run, List<String> values) {
    return run.clients().get(number(values, 0) - SimConfig.CLIENT_ID_BASE);
  }

  private static int number(List<String> values, int at) {
    return Integer.parseInt(values.get(at));
  }

  private static long nanos(List<String> values, int at) {
    return Long.parseLong(values.get(at)) * SimConfig.MILLI;
  }

  private static boolean yes(List<String> values, int at) {
    return values.get(at).equals("yes");
  }
}
