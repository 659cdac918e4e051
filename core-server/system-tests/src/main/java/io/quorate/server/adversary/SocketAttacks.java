package io.quorate.server.adversary;

import static io.quorate.server.adversary.Arena.ROOT;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.adversary.Attacker.Protocol;
import io.quorate.server.adversary.Attacks.Attack;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Attacks with slow and idle connections. They need server processes with all their ports. */
final class SocketAttacks {
  private static final int CROWD = 600;
  private static final String TOKEN = "secret";
  private static final String TARGET = ROOT + "/t";
  private static final byte[] LARGE = new byte[1_000_000];

  private SocketAttacks() {}

  static List<Attack> all(ServerProcesses servers, Random random) {
    List<Attack> all = new ArrayList<>();
    for (Protocol protocol : Protocol.values()) {
      all.add(
          new Attack(
              "slow readers, " + protocol,
              arena -> stall(arena, protocol, Collections.nCopies(50, new ReadOp.Get(TARGET)), 0)));
      all.add(
          new Attack(
              "slow senders, " + protocol,
              arena -> stall(arena, protocol, List.of(new WriteOp.SetData(TARGET, LARGE, -1)), 1)));
    }
    all.add(new Attack("idle connections", arena -> idle(arena, servers, anyServer(random))));
    return all;
  }

  /** Needs the settings of {@link #addOperator}. */
  static Attack slowBackup(ServerProcesses servers, Random random) {
    return new Attack("a slow backup", arena -> backUp(arena, servers, anyServer(random)));
  }

  /** Writes a users file, and returns the settings that let its user take backups. */
  static String addOperator(Path directory) throws IOException {
    Path users = Files.writeString(directory.resolve("users"), Users.tokenLine("backup", TOKEN));
    return "auth.users.file = %s%nauth.operators = user:backup%n".formatted(users);
  }

  private static int anyServer(Random random) {
    return 1 + random.nextInt(ServerProcesses.SERVERS);
  }

  /** A crowd at one server sends requests without their last bytes, and reads nothing. */
  private static void stall(Arena arena, Protocol protocol, List<?> ops, int missingBytes) {
    Attacker owner = arena.connect(Protocol.NATIVE);
    Attacks.require(owner, List.of(new WriteOp.Create(TARGET, LARGE, CreateMode.PERSISTENT)));
    int port = arena.port();
    List<Attacker> crowd = new ArrayList<>();
    try {
      for (int i = 0; i < CROWD; i++) {
        crowd.add(new Attacker(protocol, port));
        crowd.get(i).send(List.of());
      }
      crowd.forEach(each -> each.sendOnly(ops, missingBytes));
      keepBusy(arena.connect(Protocol.NATIVE));
    } finally {
      crowd.forEach(Attacker::drop);
    }
  }

  /** Runs for a few seconds, so that the bystanders' requests overlap with the attack. */
  private static void keepBusy(Attacker client) {
    for (int i = 0; i < 300; i++) {
      Attacks.require(client, List.of(new WriteOp.SetData(ROOT, null, -1)));
    }
  }

  private static void idle(Arena arena, ServerProcesses servers, int id) {
    List<Socket> sockets = new ArrayList<>();
    try {
      try {
        for (int i = 0; i < CROWD; i++) {
          for (int port :
              List.of(servers.clientPort(id), servers.peerPort(id), servers.adminPort(id))) {
            sockets.add(new Socket(ServerProcesses.LOOPBACK, port));
          }
        }
        keepBusy(arena.connect(Protocol.NATIVE));
      } finally {
        for (Socket socket : sockets) {
          socket.close();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static InputStream download(URI page) throws IOException {
    URLConnection request = page.toURL().openConnection();
    request.setRequestProperty("Authorization", "Bearer " + TOKEN);
    return request.getInputStream();
  }

  /** The backup must succeed, although the whole state changes during its first megabytes. */
  private static void backUp(Arena arena, ServerProcesses servers, int id) {
    byte[] data = new byte[100 << 10];
    long count = arena.budgetBytes * 2 / 3 / data.length;
    Attacker writer = arena.connect(Protocol.NATIVE);
    for (int i = 0; i < count; i++) {
      Attacks.require(
          writer, List.of(new WriteOp.Create(ROOT + "/" + i, data, CreateMode.PERSISTENT)));
    }
    URI page =
        URI.create(
            "http://%s:%d/backup".formatted(ServerProcesses.LOOPBACK, servers.adminPort(id)));
    try (InputStream backup = download(page)) {
      for (int i = 0; i < count; i++) {
        backup.skipNBytes(4 << 10);
        Attacks.require(writer, List.of(new WriteOp.SetData(ROOT + "/" + i, data, -1)));
      }
      backup.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
