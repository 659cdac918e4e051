package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Identity;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.ServerProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.admin.ZooKeeperAdmin;

/** Servers that {@code quorate server --zoo-cfg} runs in this JVM, with their files and clients. */
final class ZooCfgServers {
  private static final byte[] SUPER = "super:secret".getBytes(UTF_8);
  private static final int MACHINES = 4;

  private final Path directory;
  private final List<Integer> ports = FreePorts.find(2 * MACHINES);
  private final Map<Integer, Integer> machines = new TreeMap<>();
  private final Map<Integer, CommandRun> running = new TreeMap<>();
  private final List<ZooKeeperAdmin> clients = new ArrayList<>();

  ZooCfgServers(Path directory) {
    this.directory = directory;
  }

  private int machineOf(int id) {
    return machines.computeIfAbsent(id, added -> machines.size());
  }

  /** Gives a server the directory and the ports of another one. */
  void rename(int id, int newId) {
    machines.put(newId, machineOf(id));
    machines.remove(id);
  }

  Path dataDir(int id) {
    return directory.resolve("machine-" + machineOf(id));
  }

  Path dynamicFile(int id) {
    return dataDir(id).resolve("zoo.cfg.dynamic");
  }

  String peer(int id) {
    return "127.0.0.1:" + ports.get(machineOf(id));
  }

  int clientPort(int id) {
    return ports.get(MACHINES + machineOf(id));
  }

  String client(int id) {
    return "127.0.0.1:" + clientPort(id);
  }

  /** Returns the line of a server without an address for clients. */
  String line(int id) {
    return "server.%d=%s:3888".formatted(id, peer(id));
  }

  String line(int id, String role) {
    return "%s:%s;%d".formatted(line(id), role, clientPort(id));
  }

  /** Starts a server whose {@code zoo.cfg} also has these lines. */
  CommandRun start(int id, String... lines) throws IOException {
    Path dataDir = Files.createDirectories(dataDir(id));
    Files.writeString(dataDir.resolve("myid"), id + "\n");
    String text =
        """
        dataDir=%s
        clientPort=%d
        clientPortAddress=127.0.0.1
        admin.enableServer=false
        4lw.commands.whitelist=*
        DigestAuthenticationProvider.superDigest=%s
        quorate.log.segment.bytes=64KiB
        %s
        """
            .formatted(
                dataDir, clientPort(id), Identity.digest(SUPER).id(), String.join("\n", lines));
    Path file = Files.writeString(dataDir.resolve("zoo.cfg"), text);
    CommandRun run = CommandRun.begin("", "server", "--zoo-cfg", file.toString());
    running.put(id, run);
    return run;
  }

  void stop(int id) throws InterruptedException {
    running.remove(id).stop();
  }

  /** Returns the answer to a four-letter word; empty if the server cannot be reached. */
  String ask(int id, String word) {
    try (Socket socket = new Socket("127.0.0.1", clientPort(id))) {
      socket.getOutputStream().write(word.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      return "";
    }
  }

  /** Waits for an answer that contains a match. Fails at once if the server has ended. */
  void await(int id, String word, String regex) {
    ServerProcesses.await(
        "server %d to answer %s with %s".formatted(id, word, regex),
        () -> {
          CommandRun run = running.get(id);
          assertThat(run.exitCode()).as("%s%s", run.out(), run.err()).isNegative();
          return ask(id, word).matches("(?s).*(" + regex + ").*");
        });
  }

  void awaitVoters(int... ids) {
    for (int id : ids) {
      await(id, "srvr", "Mode: (leader|follower|standalone)");
    }
  }

  String dynamicText(int id) {
    try {
      return Files.readString(dynamicFile(id));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  ZooKeeperAdmin anonymous(int id) throws IOException {
    ZooKeeperAdmin client = new ZooKeeperAdmin(client(id), 30_000, event -> {});
    clients.add(client);
    return client;
  }

  ZooKeeperAdmin superUser(int id) throws IOException {
    ZooKeeperAdmin client = anonymous(id);
    client.addAuthInfo("digest", SUPER);
    return client;
  }

  void close() throws InterruptedException {
    for (ZooKeeperAdmin client : clients) {
      client.close();
    }
    clients.clear();
    for (int id : List.copyOf(running.keySet())) {
      stop(id);
    }
  }
}
