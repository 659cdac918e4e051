package io.quorate.server.sim;

import io.quorate.data.internal.OpResult;
import io.quorate.server.base.RandomSource;
import io.quorate.server.base.XxHash64;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which other modules use the simulator. It gives an {@link Application}
 * access to the time, randomness, network and trace of a run.
 */
public final class SimEnvironment {
  /** An application must create all its znodes below this path. */
  public static final String ROOT = "/application";

  /** The first program id, which is above the ids of the simulator's own clients. */
  private static final int PROGRAM_ID_BASE = SimConfig.CLIENT_ID_BASE + 50;

  private final Simulation simulation;
  private final Scheduler scheduler;
  private final SimConfig config;

  SimEnvironment(Simulation simulation, Scheduler scheduler, SimConfig config) {
    this.simulation = simulation;
    this.scheduler = scheduler;
    this.config = config;
  }

  /**
   * The result of a run.
   *
   * @param rule the violated rule, or null
   * @param text a readable description
   */
  public record Outcome(
      long seed, String preset, @Nullable String rule, long steps, long traceHash, String text) {}

  /** A clock of one machine. */
  public interface Clock {
    /** Monotonic; may run 5 % too fast or too slow. */
    long nanos();

    /** Jumps ahead, unless the last jump was too recent. Returns whether it jumped. */
    boolean leap(long nanos);
  }

  /** Receives the events of one connection of a program. */
  public interface Listener {
    void opened();

    void received(byte[] message);

    void closed(String reason);
  }

  /** A program's side of a connection. */
  public interface Connection {
    void send(byte[] message);

    /** Closes the connection. The listener receives no more events. */
    void close();

    /** Breaks the connection, as a network failure would. */
    void cut();
  }

  /**
   * Runs one seed.
   *
   * @param preset the fault preset, or null to derive it from the seed
   * @param log where to print the trace; null for no output
   */
  public static Outcome run(
      long seed,
      @Nullable String preset,
      Function<SimEnvironment, Application> program,
      @Nullable PrintStream log) {
    Preset faults = preset == null ? Preset.ofSeed(seed) : Preset.ofName(preset);
    if (faults == Preset.CROWD) {
      faults = Preset.SESSION; // the application needs its sessions
    }
    RunResult result = Simulation.run(SimConfig.draw(faults, seed), seed, program, log);
    Violation violation = result.violation();
    return new Outcome(
        seed,
        faults.name().toLowerCase(Locale.ROOT).replace('_', '-'),
        violation == null ? null : violation.rule(),
        result.steps(),
        result.traceHash(),
        result.config() + "\n" + result.summary());
  }

  /** True time of the run, nanoseconds from 0. */
  public long nowNanos() {
    return scheduler.now();
  }

  /**
   * Runs the action after a delay in true time, behind the events already scheduled for that
   * instant.
   */
  public void after(long delayNanos, Runnable action) {
    scheduler.after(delayNanos, action);
  }

  /**
   * Returns the random stream with this name. Each call restarts the stream, so keep the result.
   */
  public RandomSource random(String name) {
    return scheduler.random("application/" + name);
  }

  /** How long the ensemble waits for a client before it ends its session. */
  public long sessionTimeoutMillis() {
    return config.sessionTimeoutMillis();
  }

  /**
   * The mean time between two client faults of one kind, or 0 if there are none.
   *
   * @param fault the name of a {@link Fault}
   */
  public long faultEveryNanos(String fault) {
    return config.faults().interval(Fault.valueOf(fault));
  }

  /** Servers are numbered from 1. */
  public int servers() {
    return config.servers();
  }

  /** Returns a clock that drifts as the preset allows. */
  public Clock clock(String name) {
    Xoshiro256 random = scheduler.random("application/clock/" + name);
    long rate = config.clockRatePpm();
    SimClock clock =
        new SimClock(
            scheduler,
            random.between(0, 1_000) * SimConfig.SECOND,
            rate == 0 ? 0 : random.between(-rate, rate),
            0);
    return new Clock() {
      @Override
      public long nanos() {
        return clock.monotonicNanos();
      }

      @Override
      public boolean leap(long nanos) {
        if (!clock.mayLeap()) {
          return false;
        }
        clock.leap(nanos);
        return true;
      }
    };
  }

  /**
   * Begins to connect.
   *
   * @param program from 0
   */
  public Connection connect(int program, int server, Listener listener) {
    ClientNetwork network = simulation.clientNetwork();
    ClientNetwork.Connection connection =
        network.connect(
            PROGRAM_ID_BASE + program,
            server,
            new ClientNetwork.Listener() {
              @Override
              public void opened() {
                listener.opened();
              }

              @Override
              public void received(byte[] bytes) {
                listener.received(bytes);
              }

              @Override
              public void closed(String reason) {
                listener.closed(reason);
              }
            });
    return new Connection() {
      @Override
      public void send(byte[] message) {
        connection.sendToServer(message);
      }

      @Override
      public void close() {
        connection.closeByClient();
      }

      @Override
      public void cut() {
        network.cut(connection);
      }
    };
  }

  /**
   * Blocks the traffic between a program and a server.
   *
   * @param out whether to block what the program sends
   * @param in whether to block what the program receives
   */
  public void block(int program, int server, boolean out, boolean in, long nanos) {
    ClientNetwork network = simulation.clientNetwork();
    network.block(PROGRAM_ID_BASE + program, server, out, in);
    scheduler.after(nanos, () -> network.unblock(PROGRAM_ID_BASE + program, server, out, in));
  }

  /** Returns the committed data of a znode. */
  public Optional<byte[]> data(String path) {
    return znode(path).map(ReferenceModel.Znode::data);
  }

  /**
   * Returns the time of the servers at the last committed change of a znode; 0 if it is missing.
   */
  public long modifiedMillis(String path) {
    return znode(path).map(ReferenceModel.Znode::mtime).orElse(0L);
  }

  /** Returns the zxid at which a committed znode was created; 0 if it is missing. */
  public long createdZxid(String path) {
    return znode(path).map(ReferenceModel.Znode::czxid).orElse(0L);
  }

  /** Returns the paths of the committed znodes below a path, in order. */
  public List<String> pathsBelow(String path) {
    return simulation.oracle().model().paths().stream()
        .filter(each -> each.startsWith(path + "/"))
        .toList();
  }

  /** Returns the session of each committed ephemeral znode below a path. */
  public List<Long> ownersBelow(String path) {
    return pathsBelow(path).stream()
        .flatMap(each -> znode(each).stream())
        .map(ReferenceModel.Znode::owner)
        .filter(owner -> owner != 0)
        .toList();
  }

  private Optional<ReferenceModel.Znode> znode(String path) {
    return Optional.ofNullable(simulation.oracle().model().znodeAt(path, Long.MAX_VALUE));
  }

  /** Whether the committed log has opened a session, and has not ended it. */
  public boolean isOpen(long session) {
    ReferenceModel.Session found = simulation.oracle().model().session(session);
    return found != null && found.isOpen();
  }

  /** Adds an event to the trace. The {@code text} is part of the hash. */
  public void trace(int program, long value, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    long hash = XxHash64.hash(bytes, 0, bytes.length, 0);
    scheduler
        .trace()
        .add(scheduler.now(), Trace.Kind.APPLICATION, PROGRAM_ID_BASE + program, value, hash, text);
  }

  /** Returns an exception that ends the run when it is thrown. */
  public RuntimeException violation(String rule, int program, String message) {
    return new Violation(rule, PROGRAM_ID_BASE + program, message);
  }

  /** Tells the application of each change of the tree, and of each session that expires. */
  static final class Commits extends Checker {
    private final Application application;

    Commits(Application application) {
      super("D11");
      this.application = application;
    }

    @Override
    void committed(int leader, long zxid, Command command, ApplyResult result) {
      if (result.answer() instanceof OpResult.Done
          && command instanceof Command.ExpireSession expire) {
        application.expires(expire.sessionId());
      }
      if (!result.changes().isEmpty()) {
        application.committed();
      }
    }
  }
}
