package io.quorate.server.process;

import io.quorate.client.internal.BuilderSpi;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.embedded.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An ensemble of server processes that a test can kill, start again and wait for. */
public final class ServerProcesses implements AutoCloseable {
  public static final int SERVERS = 3;
  public static final String LOOPBACK = "127.0.0.1";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

  private final List<Path> directories = new ArrayList<>();
  private final List<String> jvmOptions;
  private final Hosts hosts;
  private final String configuration;
  private final SortedSet<Integer> members = new TreeSet<>();
  private final List<PeerAddress> clientAddresses = new ArrayList<>();
  private final List<PeerAddress> peerAddresses = new ArrayList<>();
  private final List<Integer> adminPorts = new ArrayList<>();
  private final Map<Integer, ServerProcess> processes = new ConcurrentHashMap<>();

  /** The real or simulated machines on which the servers run. */
  @FunctionalInterface
  public interface Hosts {
    /** Number of servers. */
    default int count() {
      return SERVERS;
    }

    /** Number of servers that found the ensemble. The others wait for {@link #prepare}. */
    default int founders() {
      return count();
    }

    /**
     * Returns the host at which other servers connect to this one. Servers listen at 127.0.0.1. For
     * another loopback address, the test must forward connections to {@link #peerPort}.
     */
    String ofPeer(int server);

    default boolean isObserver(int server) {
      return false;
    }

    /** Returns the host at which clients connect to a server. */
    default String ofClients(int server) {
      return LOOPBACK;
    }

    /** Returns the command prefix that runs a program on the machine of a server. */
    default List<String> runner(int server) {
      return List.of();
    }

    /** Returns the class path of a server. By default, it runs the same build as the test. */
    default String classPath(int server) {
      return System.getProperty("java.class.path");
    }

    /** Returns the command that runs {@code quorate} for a server. */
    default List<String> program(int server, List<String> jvmOptions) {
      List<String> options = new ArrayList<>(jvmOptions);
      options.add("-Dquorate.log=" + System.getProperty("quorate.servers.log", "INFO"));
      List<String> command = new ArrayList<>(runner(server));
      command.addAll(ServerProcess.program(options, classPath(server)));
      return command;
    }

    /** Returns additional lines for each configuration file. */
    default String configuration() {
      return "";
    }
  }

  /** Starts three servers with small heaps, log segments and snapshots, for short tests. */
  public ServerProcesses(Path directory) throws IOException {
    this(
        directory,
        List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
        "log.segment.bytes = 1MiB%nsnapshot.every.commands = 5000%n".formatted());
  }

  /**
   * Starts three servers.
   *
   * @param jvmOptions options of each JVM
   * @param configuration additional lines for each configuration file
   */
  public ServerProcesses(Path directory, List<String> jvmOptions, String configuration)
      throws IOException {
    this(directory, jvmOptions, configuration, id -> LOOPBACK);
  }

  public ServerProcesses(Path directory, List<String> jvmOptions, String configuration, Hosts hosts)
      throws IOException {
    this.jvmOptions = List.copyOf(jvmOptions);
    this.hosts = hosts;
    Iterator<Integer> ports = FreePorts.find(3 * hosts.count()).iterator();
    for (int id = 1; id <= hosts.count(); id++) {
      directories.add(directory.resolve("server-" + id));
      clientAddresses.add(new PeerAddress(id, new HostPort(hosts.ofClients(id), ports.next())));
      peerAddresses.add(
          new PeerAddress(id, new HostPort(hosts.ofPeer(id), ports.next()), hosts.isObserver(id)));
      adminPorts.add(ports.next());
    }
    this.configuration = configuration;
    for (int id = 1; id <= hosts.founders(); id++) {
      members.add(id);
    }
    for (int id : members) {
      prepare(id);
      start(id);
    }
  }

  /** Counts a server as a member, and writes its configuration with all members. */
  public void prepare(int id) throws IOException {
    members.add(id);
    ServerProcess.configure(
        home(id),
        id,
        members.stream().map(this::peerAddress).toList(),
        members.stream().map(member -> clientAddresses.get(member - 1)).toList(),
        "admin.port = " + adminPort(id) + "\n" + configuration + hosts.configuration());
  }

  /** The servers that are expected to serve. A test removes those that it takes out. */
  public SortedSet<Integer> members() {
    return members;
  }

  public PeerAddress peerAddress(int id) {
    return peerAddresses.get(id - 1);
  }

  /** Runs a command of {@code quorate} in this JVM, and fails unless it succeeds. */
  public void command(String... args) {
    CommandRun run = CommandRun.of(connectString(), args);
    if (run.exitCode() != 0) {
      throw new AssertionError("quorate " + String.join(" ", args) + " failed: " + run.err());
    }
  }

  /**
   * Returns a configuration with the fastest elections for this session timeout, and small files.
   */
  public static String hurried(Duration sessionTimeout) {
    long election = sessionTimeout.toMillis() / 3;
    return String.format(
        Locale.ROOT,
        "session.timeout.min = %dms%nelection.timeout = %dms%nheartbeat.interval = %dms%n"
            + "log.segment.bytes = 1MiB%nsnapshot.every.commands = 5000%n",
        sessionTimeout.toMillis(),
        election,
        election / 10);
  }

  private Path home(int id) {
    return directories.get(id - 1);
  }

  public Path dataDirectory(int id) {
    return home(id).resolve("data");
  }

  /** Returns the log of a server. */
  public String log(int id) throws IOException {
    return Files.readString(home(id).resolve(ServerProcess.LOG_FILE));
  }

  public String connectString() {
    return clientAddresses.stream()
        .map(server -> server.address().toString())
        .collect(Collectors.joining(","));
  }

  public int clientPort(int id) {
    return clientAddresses.get(id - 1).address().port();
  }

  public int peerPort(int id) {
    return peerAddresses.get(id - 1).address().port();
  }

  public int adminPort(int id) {
    return adminPorts.get(id - 1);
  }

  public void start(int id) throws IOException {
    processes.put(id, ServerProcess.start(home(id), hosts.program(id, jvmOptions)));
  }

  /** Returns the path of a program of the JDK. */
  public static String javaTool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  public long pid(int id) {
    return processes.get(id).process().pid();
  }

  /** SIGKILL; returns when the process is gone. */
  public void kill(int id) throws InterruptedException {
    processes.get(id).awaitEnd(Duration.ZERO);
  }

  public boolean isAlive(int id) {
    return processes.get(id).process().isAlive();
  }

  /** Returns the status of a server; null if it does not answer. */
  public @Nullable ServerStatus status(int id) throws InterruptedException {
    CompletableFuture<ServerStatus> asked =
        BuilderSpi.statusAsync(clientAddresses.get(id - 1).address().toString(), STATUS_TIMEOUT);
    try {
      return asked.get();
    } catch (ExecutionException e) {
      return null;
    }
  }

  /** Waits for a leader that serves clients, and returns its id. */
  public int leader() throws InterruptedException {
    int[] leader = new int[1];
    await(
        "a leader",
        () -> {
          for (int id : members) {
            ServerStatus status = isAlive(id) ? statusOrNull(id) : null;
            if (status != null && status.serving() && status.role().equals("leader")) {
              leader[0] = id;
              return true;
            }
          }
          return false;
        });
    return leader[0];
  }

  /** Waits until all serve. */
  public void awaitAllServing() {
    await(
        "all servers to serve",
        () -> {
          for (int id : members) {
            ServerStatus status = statusOrNull(id);
            if (status == null || !status.serving()) {
              return false;
            }
          }
          return true;
        });
  }

  /** Waits until all servers serve and have applied the same zxid, and returns their digests. */
  public List<Long> equalDigests() {
    List<Long> digests = new ArrayList<>();
    await(
        "all servers to be at one zxid",
        () -> {
          digests.clear();
          long zxid = -1;
          for (int id : members) {
            ServerStatus status = statusOrNull(id);
            if (status == null
                || !status.serving()
                || (zxid >= 0 && status.appliedZxid() != zxid)) {
              return false;
            }
            zxid = status.appliedZxid();
            digests.add(status.digest());
          }
          return true;
        });
    return digests;
  }

  /** Returns the same as {@link #status}, without a checked exception. */
  public @Nullable ServerStatus statusOrNull(int id) {
    try {
      return status(id);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  public static void await(String what, BooleanSupplier condition) {
    long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - endNanos > 0) {
        throw new AssertionError("waited " + TIMEOUT.toSeconds() + " s in vain for " + what);
      }
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }
  }

  public static void killAllAtExit() {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () ->
                    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
  }

  /** Kills all servers. */
  @Override
  public void close() throws InterruptedException {
    for (ServerProcess process : processes.values()) {
      process.awaitEnd(Duration.ZERO);
    }
  }
}
