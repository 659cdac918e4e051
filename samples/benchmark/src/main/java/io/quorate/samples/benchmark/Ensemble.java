package io.quorate.samples.benchmark;

import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.embedded.CertificateAuthority;
import io.quorate.server.embedded.FreePorts;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The servers of one side: three, or one Redis or PostgreSQL. They end with this process. */
final class Ensemble implements AutoCloseable {
  /**
   * JVM options of all servers: those of Quorate's start script, with a heap for a million znodes.
   */
  static final List<String> FLAGS =
      List.of(
          "-Xms128m",
          "-Xmx2g",
          "-XX:+UseG1GC",
          "-XX:G1HeapRegionSize=4m",
          "-XX:MaxGCPauseMillis=50",
          "-XX:+PerfDisableSharedMem",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:MaxInlineLevel=9",
          "-XX:InlineSmallCode=1000",
          "-XX:FreqInlineSize=150",
          "-XX:Tier3InvocationThreshold=32",
          "-XX:Tier3MinInvocationThreshold=16",
          "-XX:Tier0InvokeNotifyFreqLog=4");

  private static final int SERVERS = 3;
  private static final long ENDING_SECONDS = 10;

  /** The ports of one server. ZooKeeper has a separate one for elections. */
  private record Ports(int client, int peer, int election) {}

  private final Side side;
  private final Path directory;
  private final Setup setup;
  private final List<Closeable> helpers = new ArrayList<>();
  private final List<Ports> ports;
  private final Process[] processes;

  /** Starts the servers, and waits until all serve clients. */
  Ensemble(Side side, Path directory, Setup setup) throws IOException, InterruptedException {
    this.side = side;
    this.directory = directory;
    this.setup = setup;
    processes = new Process[side == Side.REDISSON || side == Side.DB_SCHEDULER ? 1 : SERVERS];
    Iterator<Integer> free = FreePorts.find(3 * SERVERS).iterator();
    ports =
        Stream.generate(() -> new Ports(free.next(), free.next(), free.next()))
            .limit(processes.length)
            .toList();
    if (side.usesTls()) {
      new CertificateAuthority("CN=Benchmark").issue(directory, "CN=server", "127.0.0.1");
    }
    if (setup.network().isPresent()) {
      for (Ports each : ports) {
        helpers.add(setup.network().get().relay(each.peer()));
        helpers.add(setup.network().get().relay(each.election()));
      }
    }
    if (side == Side.RABBITMQ) {
      Process names =
          RabbitQueueSide.startNames(Files.createDirectories(directory), ports.get(0).election());
      helpers.add(names.getOutputStream());
    }
    for (int i = 0; i < processes.length; i++) {
      start(i);
    }
    awaitService();
  }

  private void start(int index) throws IOException, InterruptedException {
    Path home = Files.createDirectories(directory.resolve("server-" + (index + 1)));
    Path log = home.resolve(ServerProcess.LOG_FILE);
    Ports own = ports.get(index);
    processes[index] =
        switch (side) {
          case ZOOKEEPER, ZOOKEEPER_TLS ->
              side.start(setup, setup.serverFlags(), zooKeeper(home, index), log);
          case QUORATE, QUORATE_EMPTY, QUORATE_TLS -> startQuorate(home, index);
          case ETCD -> NativeServer.ETCD.start(etcd(home, index), log);
          case REDISSON -> NativeServer.REDIS.start(redis(home), log);
          case RABBITMQ ->
              RabbitQueueSide.startNode(
                  directory.toAbsolutePath(),
                  index,
                  own.client(),
                  own.peer(),
                  ports.get(0).election());
          case DB_SCHEDULER -> SchedulerQueueSide.startServer(own.client(), log);
          case LIMIT -> side.start(setup, setup.serverFlags(), limit(home, index), log);
          default -> throw new IllegalArgumentException(side + " has no servers of its own");
        };
  }

  void awaitService() throws IOException, InterruptedException {
    for (String address : servers().split(",", -1)) {
      if (side == Side.ETCD) {
        Etcd.awaitService(address);
      } else if (side == Side.REDISSON) {
        NativeServer.awaitService(
            address, () -> new Socket(Network.NEAR, ports.get(0).client()).close());
      } else if (side != Side.RABBITMQ && side != Side.DB_SCHEDULER) { // Their starts have waited.
        RawConnection.open(address, 1).close();
      }
    }
  }

  /** Returns the addresses for clients, as {@code host:port,host:port}. */
  String servers() {
    return ports.stream()
        .limit(side == Side.LIMIT ? 1 : SERVERS)
        .map(each -> "127.0.0.1:" + each.client())
        .collect(Collectors.joining(","));
  }

  /** Returns the ids of the processes, separated by blanks. */
  String pids() {
    return Arrays.stream(processes)
        .map(process -> Long.toString(process.pid()))
        .collect(Collectors.joining(" "));
  }

  /** Returns the resident memory of each server. */
  List<Long> residentMebibytes() throws IOException {
    Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", pids()).start();
    try (BufferedReader kibibytes = ps.inputReader(StandardCharsets.UTF_8)) {
      return kibibytes.lines().map(line -> Long.parseLong(line.strip()) >> 10).toList();
    }
  }

  /** Returns the size of all live objects of the first server. */
  long heapBytes() throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process histogram =
        new ProcessBuilder(jcmd, Long.toString(processes[0].pid()), "GC.class_histogram").start();
    try (BufferedReader lines = histogram.inputReader(StandardCharsets.UTF_8)) {
      return lines
          .lines()
          .filter(line -> line.startsWith("Total"))
          .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
          .findFirst()
          .orElseThrow(() -> new IOException(jcmd + " printed no histogram of the heap"));
    }
  }

  /**
   * Writes the settings of ZooKeeper's sample file, without the admin server. The limits for
   * connections suit a large fleet on one address.
   */
  private List<String> zooKeeper(Path home, int index) throws IOException {
    Path data = Files.createDirectories(home.resolve("data"));
    Files.writeString(data.resolve("myid"), Integer.toString(index + 1));
    Path config = home.resolve("zoo.cfg");
    Files.writeString(
        config,
        """
        tickTime=2000
        initLimit=10
        syncLimit=5
        admin.enableServer=false
        maxClientCnxns=0
        clientPortListenBacklog=4096
        dataDir=%s
        clientPort=%d
        clientPortAddress=127.0.0.1
        %s
        """
            .formatted(
                data,
                ports.get(index).client(),
                list(
                    "\n",
                    id ->
                        "server.%d=%s:%d:%d"
                            .formatted(
                                id,
                                // ZooKeeper listens at the address in its own line.
                                id == index + 1 ? Network.NEAR : setup.peerHost(),
                                ports.get(id - 1).peer(),
                                ports.get(id - 1).election()))));
    appendIfTls(
        config,
        """
        serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
        client.portUnification=true
        ssl.clientAuth=none
        ssl.keyStore.location=%1$s/tls-combined.pem
        sslQuorum=true
        ssl.quorum.keyStore.location=%1$s/tls-combined.pem
        ssl.quorum.trustStore.location=%1$s/ca.crt
        ssl.quorum.trustStore.type=PEM
        """);
    return List.of(ReferenceServerMain.class.getName(), config.toString());
  }

  private Process startQuorate(Path home, int index) throws IOException {
    ServerProcess.configure(
        home,
        index + 1,
        IntStream.rangeClosed(1, SERVERS)
            .mapToObj(
                id -> new PeerAddress(id, new HostPort(setup.peerHost(), ports.get(id - 1).peer())))
            .toList(),
        ServerProcess.onLoopback(ports.stream().map(Ports::client).toList()),
        "admin.port = 0"); // as by default, the servers record all writes for their consoles
    appendIfTls(
        home.resolve(ServerProcess.CONFIG_FILE),
        """
        client.tls = optional
        peer.secret = known to the servers only
        tls.certificate = %1$s/tls-combined.pem
        tls.trust = %1$s/ca.crt
        """);
    List<String> options =
        Stream.concat(setup.serverFlags().stream(), Stream.of(Side.LOGGING)).toList();
    return ServerProcess.start(home, ServerProcess.program(options, side.classPath(setup)))
        .process();
  }

  /** Returns only names and addresses, so that etcd has its default settings. */
  private List<String> etcd(Path home, int index) {
    IntFunction<String> peer = id -> "http://" + setup.peerHost() + ":" + ports.get(id - 1).peer();
    String near = "http://" + Network.NEAR + ":";
    return List.of(
        "--name=" + (index + 1),
        "--data-dir=" + home.resolve("data"),
        "--listen-client-urls=" + near + ports.get(index).client(),
        "--advertise-client-urls=" + near + ports.get(index).client(),
        "--listen-peer-urls=" + near + ports.get(index).peer(),
        "--initial-advertise-peer-urls=" + peer.apply(index + 1),
        "--initial-cluster=" + list(",", id -> id + "=" + peer.apply(id)));
  }

  /** Turns the snapshots off, so that Redis never writes to its disk. */
  private List<String> redis(Path home) {
    String port = Integer.toString(ports.get(0).client());
    return List.of("--bind", Network.NEAR, "--port", port, "--dir", home.toString(), "--save", "");
  }

  /** The client port also accepts plain text, with which the benchmark looks for the leader. */
  private void appendIfTls(Path config, String settings) throws IOException {
    if (side.usesTls()) {
      Files.writeString(
          config, String.format(settings, directory.toAbsolutePath()), StandardOpenOption.APPEND);
    }
  }

  private static String list(String separator, IntFunction<String> server) {
    return IntStream.rangeClosed(1, SERVERS)
        .mapToObj(server)
        .collect(Collectors.joining(separator));
  }

  private List<String> limit(Path home, int index) {
    Stream<Object> args =
        Stream.of(
            LimitMain.class.getName(), home.resolve("log"), setup.peerHost(), ports.get(0).peer());
    Stream<Object> clients = index == 0 ? Stream.of(ports.get(0).client()) : Stream.empty();
    return Stream.concat(args, clients).map(Object::toString).toList();
  }

  // ---- faults

  /** Ends a fault. */
  @FunctionalInterface
  interface Repair extends AutoCloseable {
    @Override
    void close() throws IOException, InterruptedException;
  }

  /** Lets the leader fail after a moment. The result starts or continues it again. */
  Repair fail(Fault fault) throws IOException, InterruptedException {
    if (fault == Fault.NONE) {
      return () -> {};
    }
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
    int index = leader();
    Process leader = processes[index];
    switch (fault) {
      case KILLED -> {
        kill(index);
        return () -> startAgain(index);
      }
      case RESTARTED -> {
        leader.destroy();
        leader.waitFor();
        start(index);
        return this::awaitService;
      }
      default -> {
        signal("STOP", leader);
        return () -> {
          signal("CONT", leader);
          awaitService();
        };
      }
    }
  }

  /** Measures the time from the start until any server opens a session, which is a write. */
  Measured killAndStartAll() throws IOException, InterruptedException {
    Arrays.stream(processes).forEach(Process::destroyForcibly);
    for (Process process : processes) {
      process.waitFor();
    }
    long startNanos = System.nanoTime();
    List<FutureTask<Long>> opened = new ArrayList<>();
    for (int i = 0; i < processes.length; i++) {
      start(i);
      String address = "127.0.0.1:" + ports.get(i).client();
      opened.add(new FutureTask<>(() -> timeOfFirstSession(address)));
      new Thread(opened.get(i)).start();
    }
    long firstNanos = Long.MAX_VALUE;
    try {
      for (FutureTask<Long> each : opened) {
        firstNanos = Math.min(firstNanos, each.get());
      }
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
    Recorder recorder = new Recorder();
    recorder.add(startNanos, firstNanos);
    return recorder.measured();
  }

  private static long timeOfFirstSession(String address) throws IOException, InterruptedException {
    RawConnection connection = RawConnection.open(address, 1);
    long nanos = System.nanoTime();
    connection.close();
    return nanos;
  }

  /** Kills a server with SIGKILL. */
  void kill(int index) throws InterruptedException {
    processes[index].destroyForcibly().waitFor();
  }

  /** Starts a killed server, and waits until all servers serve clients. */
  void startAgain(int index) throws IOException, InterruptedException {
    start(index);
    awaitService();
  }

  /** Returns the position of the leader in {@link #servers} and {@link #pids}. */
  int leader() throws IOException {
    for (int i = 0; i < processes.length; i++) {
      if (side.isLeader("127.0.0.1:" + ports.get(i).client())) {
        return i;
      }
    }
    throw new IOException("no server is the leader");
  }

  private static void signal(String name, Process process)
      throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
        .inheritIO()
        .start()
        .waitFor();
  }

  @Override
  public void close() throws IOException, InterruptedException {
    for (Process process : processes) {
      end(process);
    }
    for (Closeable helper : helpers) {
      helper.close();
    }
  }

  /** Ends a process by closing its standard input. */
  static void end(Process process) throws IOException, InterruptedException {
    if (process.isAlive()) {
      process.getOutputStream().close();
    }
    if (!process.waitFor(ENDING_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly().waitFor();
    }
  }
}
