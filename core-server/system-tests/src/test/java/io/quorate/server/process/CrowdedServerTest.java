package io.quorate.server.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: idle connections and a slow backup use up neither the file descriptors nor the heap of a
 * server. Method: one server process with 1,024 descriptors and 256 MiB.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class CrowdedServerTest {
  private static final int DESCRIPTORS = 1_024;
  private static final int ZNODES = 1_150;
  private static final int ZNODE_BYTES = 100 << 10;

  private static final class SmallHost implements ServerProcesses.Hosts {
    @Override
    public int count() {
      return 1;
    }

    @Override
    public String ofPeer(int server) {
      return ServerProcesses.LOOPBACK;
    }

    @Override
    public List<String> runner(int server) {
      return List.of("sh", "-c", "ulimit -n " + DESCRIPTORS + "; exec \"$0\" \"$@\"");
    }
  }

  @TempDir private Path directory;
  private ServerProcesses server;
  private QuorateClient client;
  private final List<Socket> sockets = new ArrayList<>();

  private void start(String configuration) throws IOException {
    server =
        new ServerProcesses(
            directory,
            List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"),
            configuration,
            new SmallHost());
    server.awaitAllServing();
    client = connect();
  }

  private QuorateClient connect() {
    return QuorateClient.builder(server.connectString())
        .sessionTimeout(Duration.ofSeconds(30))
        .requestTimeout(Duration.ofSeconds(20))
        .build();
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    for (Socket socket : sockets) {
      socket.close();
    }
    boolean isAlive = server.isAlive(1);
    client.close();
    server.close();
    assertThat(isAlive).as("the server is alive; its log:%n%s", server.log(1)).isTrue();
  }

  private Socket open(int port) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 20_000);
    socket.setSoTimeout(20_000);
    return socket;
  }

  private String ask(int port, String request) throws IOException {
    Socket socket = open(port);
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    return new String(socket.getInputStream().readAllBytes(), US_ASCII);
  }

  /** Asks the system, so that this test also attacks ports that the server gets in the future. */
  private List<Integer> listeningPorts() throws IOException {
    Path process = Path.of("/proc", String.valueOf(server.pid(1)));
    Set<String> descriptors = new HashSet<>();
    try (Stream<Path> links = Files.list(process.resolve("fd"))) {
      for (Path link : links.toList()) {
        try {
          descriptors.add(Files.readSymbolicLink(link).toString());
        } catch (NoSuchFileException e) {
          // It was closed meanwhile.
        }
      }
    }
    List<Integer> ports = new ArrayList<>();
    for (String table : List.of("net/tcp", "net/tcp6")) {
      Path file = process.resolve(table);
      for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        String[] columns = line.strip().split("\\s+", -1);
        if (columns[3].equals("0A") && descriptors.contains("socket:[" + columns[9] + "]")) {
          ports.add(Integer.parseInt(columns[1].split(":", -1)[1], 16));
        }
      }
    }
    return ports;
  }

  @Test
  void idleConnectionsAtAllPorts_leaveRoomForTheLogForProbesAndForClients()
      throws IOException, InterruptedException {
    start(
        """
        log.segment.bytes = 1MiB
        snapshot.every.bytes = 4MiB
        client.handshake.timeout = 1m
        zookeeper.metrics.port = 0
        """);
    client.create("/a", null);
    List<Integer> ports = listeningPorts();
    assertThat(ports).contains(server.clientPort(1), server.peerPort(1), server.adminPort(1));
    for (int i = 0; i < DESCRIPTORS; i++) {
      open(server.clientPort(1));
    }

    for (int round = 0; round < 5; round++) {
      for (int port : ports) {
        for (int i = 0; i < 100; i++) {
          open(port);
        }
      }
      for (int i = 0; i < 4; i++) {
        client.set("/a", new byte[900_000]); // needs a new segment
      }
    }

    assertThat(ask(server.clientPort(1), "ruok")).containsAnyOf("imok", "whitelist");
    assertThat(ask(server.adminPort(1), "GET /ready HTTP/1.1\r\n\r\n")).contains(" 200 ");
    try (QuorateClient newcomer = connect()) {
      newcomer.create("/newcomer", null);
    }
    assertThat(server.log(1)).doesNotContain("Too many open files");
  }

  @Test
  void slowBackup_succeedsWhileClientsRewriteTheState() throws IOException, InterruptedException {
    Path users = directory.resolve("users");
    Files.writeString(users, Users.tokenLine("backup", "secret") + "\n");
    start("auth.users.file = %s%nauth.operators = user:backup%n".formatted(users));
    for (int i = 0; i < ZNODES; i++) {
      client.create("/n" + i, new byte[ZNODE_BYTES]);
    }
    Path file = directory.resolve("backup");
    URI page = URI.create("http://127.0.0.1:" + server.adminPort(1) + "/backup");

    URLConnection request = page.toURL().openConnection();
    request.setRequestProperty("Authorization", "Bearer secret");

    try (InputStream backup = request.getInputStream();
        OutputStream copy = Files.newOutputStream(file)) {
      for (int i = 0; i < ZNODES; i++) {
        copy.write(backup.readNBytes(4 << 10));
        client.set("/n" + i, new byte[ZNODE_BYTES]);
      }
      backup.transferTo(copy);
    }

    server.command("restore", file.toString(), "--dry-run");
  }
}
