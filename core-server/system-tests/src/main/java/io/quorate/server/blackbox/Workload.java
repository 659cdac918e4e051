package io.quorate.server.blackbox;

import io.quorate.client.session.SessionRequest;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Generates the calls of one client. All clients share a few znodes, so that every kind of refusal
 * occurs. The data is unique, so that each create and set can be counted in the log.
 */
final class Workload {
  static final String ROOT = "/box";
  static final String REGISTERS = ROOT + "/registers";
  static final String QUEUE = ROOT + "/queue";
  static final String PRESENT = ROOT + "/present";
  private static final int REGISTER_COUNT = 4;
  private static final int QUEUED_MAX = 6;
  private static final int PAGE = 100;

  private final int client;
  private final Random dice;
  private final ArrayDeque<String> queued = new ArrayDeque<>();
  private long writes;

  Workload(int client, Random dice) {
    this.client = client;
    this.dice = dice;
  }

  /** The znodes that are created before the clients start. */
  static List<String> prepared() {
    List<String> paths = new ArrayList<>(List.of(ROOT, REGISTERS, QUEUE, PRESENT));
    for (int i = 0; i < REGISTER_COUNT; i++) {
      paths.add(REGISTERS + "/" + i);
    }
    return paths;
  }

  String register() {
    return REGISTERS + "/" + dice.nextInt(REGISTER_COUNT);
  }

  private byte[] tag() {
    return ("c" + client + "-" + ++writes).getBytes(StandardCharsets.US_ASCII);
  }

  SessionRequest next() {
    return switch (dice.nextInt(12)) {
      case 0, 1, 2 -> new SessionRequest.Write(write());
      case 3 -> new SessionRequest.Write(multi());
      case 4 -> new SessionRequest.Sync();
      case 5, 6 -> SessionRequest.Read.plain(new ReadOp.Get(register()), true);
      default -> SessionRequest.Read.plain(read(), dice.nextInt(4) == 0);
    };
  }

  /** Records a sequential znode that this client has created. */
  void created(String path) {
    if (path.startsWith(QUEUE + "/")) {
      queued.add(path);
    }
  }

  private WriteOp write() {
    return switch (dice.nextInt(6)) {
      case 0 -> set(WriteOp.ANY_VERSION);
      case 1 -> set(dice.nextInt(30));
      case 2 -> new WriteOp.Create(own(), tag(), CreateMode.EPHEMERAL);
      case 3 -> new WriteOp.Delete(own(), WriteOp.ANY_VERSION);
      default -> {
        if (queued.size() >= QUEUED_MAX) {
          yield new WriteOp.Delete(queued.remove(), WriteOp.ANY_VERSION);
        }
        CreateMode mode =
            dice.nextBoolean() ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.EPHEMERAL_SEQUENTIAL;
        yield new WriteOp.Create(QUEUE + "/q-", tag(), mode);
      }
    };
  }

  private WriteOp set(int expectedVersion) {
    return new WriteOp.SetData(register(), tag(), expectedVersion);
  }

  /** Returns a znode of this client, or sometimes one of a neighbour. */
  private String own() {
    return PRESENT + "/" + (dice.nextInt(4) == 0 ? client + 1 : client);
  }

  /** Returns a multi that changes two registers or neither. Its check succeeds only sometimes. */
  private WriteOp multi() {
    WriteOp check =
        dice.nextBoolean()
            ? new WriteOp.CheckVersion(register(), WriteOp.ANY_VERSION)
            : new WriteOp.Delete(own(), WriteOp.ANY_VERSION);
    return new WriteOp.Multi(
        List.of(
            set(WriteOp.ANY_VERSION), set(WriteOp.ANY_VERSION), check, set(WriteOp.ANY_VERSION)));
  }

  private ReadOp read() {
    return switch (dice.nextInt(6)) {
      case 0 -> new ReadOp.Exists(own());
      case 1 -> new ReadOp.Children(QUEUE, "", PAGE);
      case 2 -> new ReadOp.Children(PRESENT, "", PAGE);
      case 3 -> new ReadOp.Ephemerals(ROOT, "", PAGE);
      default -> new ReadOp.Get(register());
    };
  }
}
