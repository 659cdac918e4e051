package io.quorate.server.adversary;

import static io.quorate.server.adversary.Arena.ROOT;
import static io.quorate.server.adversary.HttpCrowd.bytesOf;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.server.adversary.Attacks.Attack;
import io.quorate.server.http.Call;
import io.quorate.server.http.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One attack on the HTTP API of one server. The operations come from its description. */
final class HttpAttacks {
  /** A release turns its history on for good, so the other attacks use another path. */
  private static final String TARGET = ROOT + "/h";

  private static final String LONG = "n".repeat(60_000);
  private static final int BODY_BYTES = 3 << 20;
  private static final int LONG_WAIT = 600_000;

  /** JSON needs six bytes for each of these. */
  private static final byte[] LARGE = "\u0001".repeat(1_000_000).getBytes(UTF_8);

  private static final List<Operation> OPERATIONS = Operation.all();

  private final Arena arena;
  private final HttpCrowd crowd;
  private final Attacker owner;
  private final Map<String, Object> usual = new HashMap<>();

  private HttpAttacks(Arena arena, HttpCrowd crowd) {
    this.arena = arena;
    this.crowd = crowd;
    owner = arena.connect(Attacker.Protocol.NATIVE);
    usual.putAll(Map.of("release", 1, "values", Map.of("a.yml", Map.of("value", "a: 1"))));
    usual.putAll(Map.of("path", TARGET, "root", ROOT, "service", "t", "id", "i", "owner", "o"));
    usual.putAll(Map.of("host", "h", "port", 1, "value", "", "fencingToken", "1", "reason", "r"));
    usual.putAll(Map.of("paths", List.of(TARGET), "rollout", "1", "stage", 1, "task", 1));
    usual.putAll(Map.of("consumer", "1-" + "0".repeat(32), "delivery", 1, "results", List.of()));
    usual.putAll(Map.of("items", List.of(Map.of("value", "v")), "identities", List.of()));
    usual.putAll(Map.of("reader", "1-" + "0".repeat(32), "ticket", "1-" + "0".repeat(32)));
    usual.put("lease", newLease());
  }

  static List<Attack> all() {
    return List.of(
        attack("each field at its limit", HttpAttacks::fieldsAtLimits),
        attack("each read of large data", HttpAttacks::largeData),
        attack("each operation on long names", HttpAttacks::longNames),
        attack("each operation on large readers of a lock", HttpAttacks::largeHolders),
        attack("each read of large instances", HttpAttacks::largeInstances),
        attack("each read of many instances", HttpAttacks::manyInstances),
        attack("each operation on a room full of large reports", it -> it.fullOfReports(16_000)),
        attack("each operation on a room full of small reports", it -> it.fullOfReports(0)),
        attack(
            "each operation on a room full of large proposals", it -> it.fullOfProposals(200_000)),
        attack("each operation on a room full of small proposals", it -> it.fullOfProposals(0)),
        attack("each operation on a room full of policies", HttpAttacks::fullOfPolicies),
        attack("each operation on a full history", HttpAttacks::fullHistory),
        attack("slow and huge bodies", HttpAttacks::bodies),
        attack("many small bodies and tiny chunks", HttpAttacks::smallBodies),
        attack("slow and huge headers", HttpAttacks::headers),
        attack("pipelines behind a wait", HttpAttacks::pipelines),
        attack("a flood of leases", HttpAttacks::leases),
        attack("a flood of readers and rollouts", HttpAttacks::readers),
        attack("a flood of waiters", HttpAttacks::waiters),
        attack("a flood of followers", HttpAttacks::followers),
        attack("each operation from the page of another site", HttpAttacks::otherSites),
        attack("a flood of renewals in a long queue", HttpAttacks::renewals),
        attack("abrupt disconnects", HttpAttacks::disconnects));
  }

  private static Attack attack(String name, Consumer<HttpAttacks> script) {
    return new Attack(
        name + ", HTTP",
        arena -> {
          try (HttpCrowd crowd = new HttpCrowd(arena.port())) {
            script.accept(new HttpAttacks(arena, crowd));
          }
        });
  }

  // --- every operation ---------------------------------------------------------------------------

  private void fieldsAtLimits() {
    create(TARGET, null);
    for (Operation operation : OPERATIONS) {
      for (Map.Entry<String, JsonNode> field : operation.schema().path("properties").properties()) {
        if (operation.takes("lease")) {
          usual.put("lease", newLease());
        }
        Map<String, Object> fields = new HashMap<>(usual);
        fields.put(field.getKey(), limitOf(operation, field.getValue()));
        byte[] request = bytesOf(operation.with(fields));
        if (field.getKey().equals("waitMillis") || field.getKey().equals("after")) {
          crowd.send(size(20, 1), i -> request);
        } else {
          crowd.sendAndRead(size(20, 1), request, 1);
        }
        crowd.close();
      }
    }
    hold("after all operations");
  }

  private static Object limitOf(Operation operation, JsonNode schema) {
    return limitOf(schema, operation.method().equals("GET") ? 16_000 : 1 << 20);
  }

  /**
   * @param room the longest text. The texts of an array must also fit into a body together
   */
  private static Object limitOf(JsonNode schema, int room) {
    int items = schema.path("maxItems").asInt();
    int length = Math.min(room, schema.path("maxLength").asInt(room));
    String start = schema.path("pattern").asText().equals("^/") ? TARGET + "/" : "";
    return switch (schema.path("type").asText()) {
      case "string" -> start + "a".repeat(length - start.length());
      case "integer" -> schema.path("maximum").asLong();
      case "boolean" -> true;
      case "array" ->
          Collections.nCopies(
              items,
              schema.at("/items/type").asText().equals("object")
                  ? Map.of("value", "a".repeat(1_000))
                  : limitOf(schema.path("items"), Math.min(room, BODY_BYTES / Math.max(1, items))));
      case "object" ->
          IntStream.range(0, 9_000).boxed().collect(Collectors.toMap(i -> "a" + i, i -> ""));
      default -> throw new IllegalArgumentException("Expected a known type, found " + schema);
    };
  }

  private void otherSites() {
    create(TARGET, null);
    for (Operation operation : OPERATIONS) {
      Call call = call(operation.id());
      for (Call foreign :
          List.of(
              call.header("Host", "evil.example"),
              call.header("Origin", "http://evil.example"),
              call.header("Sec-Fetch-Site", "cross-site"))) {
        if (crowd.ask(foreign).status() != 403) {
          throw new AssertionError("The server has not refused " + foreign);
        }
      }
    }
  }

  /** Each renewal of a request that is not granted reads the queue. */
  private void renewals() {
    create(TARGET, null);
    for (int i = 0; i < size(20, 1); i++) {
      Attacks.require(
          owner,
          Collections.nCopies(
              500, new WriteOp.Create(TARGET + "/lock-", null, CreateMode.EPHEMERAL_SEQUENTIAL)));
    }
    crowd.send(1, i -> bytesOf(call("acquireLock", "waitMillis", LONG_WAIT)));
    crowd.linger(20, 0);
    byte[] renewal = bytesOf(call("renewLock"));
    crowd.send(size(2_000, 20), i -> renewal);
    hold("with renewals");
  }

  private void largeData() {
    create(TARGET, LARGE);
    eachOperation(size(200, 4), "GET");
  }

  private void longNames() {
    create(TARGET, null);
    fill(2 * LONG.length(), i -> TARGET + "/" + LONG + "-lock-%010d".formatted(i), null);
    eachOperation(size(20, 2), "GET|POST");
  }

  private void largeHolders() {
    create(TARGET, null);
    for (int i = 0; i < arena.budgetBytes / 2 / LARGE.length; i++) {
      Attacks.require(
          owner,
          List.of(new WriteOp.Create(TARGET + "/read-", LARGE, CreateMode.EPHEMERAL_SEQUENTIAL)));
    }
    eachOperation(size(20, 1), "GET|POST");
  }

  private void largeInstances() {
    create(TARGET, null);
    byte[] instance = instance("z".repeat(60_000));
    fill(instance.length, i -> TARGET + "/" + i, instance);
    eachOperation(size(20, 2), "GET");
  }

  private void manyInstances() {
    create(TARGET, null);
    for (int from = 0; from < size(30_000, 500); from += 500) {
      Attacks.require(
          owner,
          IntStream.range(from, from + 500)
              .mapToObj(
                  i -> new WriteOp.Create(TARGET + "/" + i, instance(""), CreateMode.PERSISTENT))
              .toList());
    }
    eachOperation(size(200, 4), "GET");
  }

  private static byte[] instance(String zone) {
    return "{\"address\":\"h\",\"port\":1,\"zone\":\"%s\"}".formatted(zone).getBytes(UTF_8);
  }

  /** Sends each operation from many connections that read nothing. */
  private void eachOperation(int connections, String methods) {
    for (Operation operation : OPERATIONS) {
      if (operation.method().matches(methods) && !operation.id().equals("revokeLease")) {
        // Only a new lease gets as far as the queue or the service.
        Call call =
            operation.takes("lease")
                ? call(operation.id(), "lease", newLease())
                : call(operation.id());
        crowd.send(connections, i -> bytesOf(call));
        crowd.linger(2, size(200, 0));
        owner.send(List.of()); // keeps its session
      }
    }
    hold("while nobody reads");
  }

  // --- full stores -------------------------------------------------------------------------------

  private void fullOfReports(int padding) {
    create(TARGET, null);
    create(TARGET + "/i", instance(""));
    String numbers = "1000,".repeat(padding / 5);
    String caller =
        "{\"name\":\"n\",\"zxid\":0,\"busy\":[%s1],\"delayMillis\":0}".formatted(numbers);
    String reader =
        "{\"name\":\"n\",\"application\":\"a\",\"labels\":{},\"keys\":[%s\"\"],\"deep\":true,\"host\":\"\",\"condition\":{\"release\":0,\"state\":\"applied\",\"reason\":\"\",\"unprovenKeys\":[]},\"rollout\":\"\",\"answers\":[]}"
            .formatted("\"ab\",".repeat(padding / 5));
    fillStore(
        i ->
            attachment(
                (i % 2 == 0 ? Topics.CALLERS : Topics.READERS).entry(TARGET, "r" + i),
                i % 2 == 0 ? caller : reader));
    readStores();
  }

  private void fullOfProposals(int padding) {
    create(TARGET, null);
    String text = "a".repeat(padding);
    String progress =
        ("{'id':'%%d','message':'%s','paths':[],'stages':[],'stage':0,'phase':'asking',"
                + "'outcome':'running','reason':'','release':0,'processes':[],'unprovenKeys':[],"
                + "'unvalidatedKeys':[],'missingEvidence':[],'withoutEvidence':[],'lines':[]}")
            .formatted(text)
            .replace('\'', '"');
    fillStore(
        i ->
            i % 2 == 0
                ? attachment(Topics.CANDIDATES.entry(TARGET, "p" + i), text)
                : attachment(Topics.ROLLOUTS.entry(ROOT, "p" + i), progress.formatted(i)));
    readStores();
  }

  private void fullOfPolicies() {
    create(TARGET, null);
    fillStore(i -> attachment(Protection.pathOf(TARGET + "/p" + i), "all\n{}"));
    readStores();
  }

  /** The history never refuses a change, so this writes more than it holds. */
  private void fullHistory() {
    create(TARGET, null);
    Attacks.require(owner, List.of(new WriteOp.StartHistory(TARGET)));
    byte[] data = new byte[10_000];
    for (int from = 0; from < size(4_000, 300); from += 50) {
      List<WriteOp> ops =
          new ArrayList<>(List.of(new WriteOp.Label(TARGET, "flood", "t".repeat(2_000))));
      for (int i = from; i < from + 50; i++) {
        ops.add(new WriteOp.Create(TARGET + "/" + i % 1_000, data, CreateMode.PERSISTENT));
      }
      Attacks.require(owner, List.of(new WriteOp.Multi(ops)));
      Attacks.require(
          owner,
          List.of(
              new WriteOp.Multi(
                  ops.stream()
                      .skip(1)
                      .<WriteOp>map(op -> new WriteOp.Delete(op.path(), -1))
                      .toList())));
    }
    readStores();
  }

  private static WriteOp attachment(String path, String data) {
    return new WriteOp.Create(path, data.getBytes(UTF_8), CreateMode.EPHEMERAL);
  }

  /** Writes until the servers refuse. A small server has less memory than one room. */
  private void fillStore(IntFunction<WriteOp> op) {
    long bytes = 0;
    for (int from = 0; arena.isFull || bytes < arena.budgetBytes / 16; from += 20) {
      Attacker.Outcome outcome = owner.send(IntStream.range(from, from + 20).mapToObj(op).toList());
      bytes += outcome.bytes();
      if (outcome.failed() > 0) {
        break;
      }
    }
    if (bytes < 1 << 17) {
      throw new IllegalStateException("The server has refused after " + bytes + " bytes.");
    }
  }

  /** Calls each read of both the native protocol and HTTP, and lets drains and rollouts wait. */
  private void readStores() {
    Attacker reader = arena.connect(Attacker.Protocol.NATIVE);
    for (String path :
        List.of(
            TARGET,
            Topics.CALLERS.folder(TARGET),
            Topics.CANDIDATES.folder(TARGET),
            Protection.ALL.folder(TARGET))) {
      for (Requests.Named each : Requests.usual(Attacker.Protocol.NATIVE, path)) {
        if (each.op() instanceof ReadOp) {
          arena.strike(each.name(), () -> reader.send(List.of(each.op())).bytes());
        }
      }
    }
    usual.put("waitMillis", 20_000);
    usual.put("ask", true);
    for (String id : List.of("drainTraffic", "publish")) {
      crowd.send(16, i -> bytesOf(call(id)));
      crowd.linger(20, size(5_000, 0));
      owner.send(List.of()); // keeps its session
    }
    arena.checkHeap("while drains and rollouts wait");
    usual.remove("waitMillis");
    eachOperation(size(20, 1), "GET|POST");
  }

  // --- connections -------------------------------------------------------------------------------

  private void bodies() {
    byte[] whole =
        bytesOf(call("setZnode", "value", "a".repeat(size(BODY_BYTES - 100, 1_000_000))));
    crowd.send(size(600, 10), i -> Arrays.copyOf(whole, whole.length - 1));
    hold("with incomplete bodies");
    crowd.send(size(200, 4), i -> whole);
    hold("with complete bodies");
  }

  /** A separate attack, because a varying number of the large writes stays in the log's cache. */
  private void smallBodies() {
    byte[] small = bytesOf(call("setZnode", "value", "a".repeat(16_000)));
    crowd.send(size(9_000, 100), i -> Arrays.copyOf(small, small.length - 1));
    hold("with small bodies");
    String chunks = head("Transfer-Encoding: chunked\r\n\r\n") + "1\r\n \r\n".repeat(100_000);
    crowd.send(size(50, 1), i -> chunks.getBytes(UTF_8));
    hold("with tiny chunks");
  }

  private void headers() {
    String many = "a:b\r\n".repeat(5_000);
    sendAndHold("many headers", size(2_000, 40), head(many));
    sendAndHold(
        "many trailers", size(2_000, 40), head("Transfer-Encoding: chunked\r\n\r\n0\r\n" + many));
    String text = "a".repeat(16_000);
    String longHead = "GET /%s HTTP/1.1\r\na: %s\r\n".formatted(text, text);
    sendAndHold("long headers", size(9_000, 300), longHead + "Content-Length: 1\r\n\r\n");
    sendAndHold("idle connections after long headers", size(9_000, 300), longHead + "\r\n");
  }

  private static String head(String rest) {
    return "POST /v1/znodes/set HTTP/1.1\r\n" + rest;
  }

  private void pipelines() {
    Call poll = call("getZnode", "after", "0", "waitMillis", LONG_WAIT);
    String first = new String(bytesOf(poll), UTF_8);
    String tiny = "GET / HTTP/1.1\r\n\r\n".repeat(3_000);
    sendAndHold("pipelines", size(2_000, 40), first + tiny);
    sendAndHold(
        "pipelines that nobody reads",
        size(600, 10),
        new String(bytesOf(call("getDescription")), UTF_8).repeat(500));
  }

  private void sendAndHold(String name, int connections, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    crowd.send(connections, i -> bytes);
    hold("with " + name);
  }

  /** Resets connections within a request, directly after it, and before its answer is read. */
  private void disconnects() {
    for (int round = 0; round < size(10, 1); round++) {
      for (Operation operation : OPERATIONS) {
        usual.put("lease", newLease());
        byte[] request = bytesOf(call(operation.id()));
        for (int i = 0; i < size(20, 4); i++) {
          int length = i % 2 == 0 ? request.length : i * request.length / size(20, 4);
          crowd.send(1, any -> Arrays.copyOf(request, length));
          crowd.close();
        }
      }
    }
    hold("after the disconnects");
  }

  // --- floods ------------------------------------------------------------------------------------

  private void leases() {
    int each = size(400, 20);
    String request = new String(bytesOf(call("createLease", "ttlMillis", 30_000)), UTF_8);
    crowd.sendAndRead(size(50, 10), request.repeat(each).getBytes(UTF_8), each);
    hold("with all leases");
  }

  private void readers() {
    create(TARGET, null);
    List<String> readers = new ArrayList<>();
    crowd.sendAndRead(
        size(2_000, 10),
        bytesOf(call("openReader")),
        1,
        answer -> readers.add(answer.json().path("reader").asText()));
    readers.removeIf(String::isEmpty);
    // A reader begins its work with its first poll.
    crowd.send(readers.size(), i -> bytesOf(call("pollReader", "reader", readers.get(i))));
    hold("after openReader");
    crowd.sendAndRead(
        size(2_000, 10), bytesOf(call("publish", "dryRun", true, "waitMillis", 0)), 1);
    hold("after publish");
  }

  /** Each waiter sends two copies of its request, and one of them has a padded body. */
  private void waiters() {
    var unused = crowd.ask(call("acquireLock")).text("fencingToken");
    List<String> leases = new ArrayList<>();
    for (int i = 0; i < size(3_000, 50); i++) {
      leases.add(newLease());
    }
    crowd.send(
        size(6_000, 100),
        i -> {
          String id = i % 4 < 2 ? "acquireLock" : "acquireLeadership";
          String lease = leases.get(i / 2);
          Call call = call(id, "lease", lease, "waitMillis", LONG_WAIT);
          return bytesOf(call.body(call.body() + " ".repeat(i % 2 * 15_000)));
        });
    hold("with all waiters");
    crowd.linger(10, size(5_000, 0)); // they all disconnect at once
  }

  /** Half of the followers share a large znode that changes. The others have a path each. */
  private void followers() {
    create(TARGET, null);
    List<Operation> followable = OPERATIONS.stream().filter(Operation::isFollowable).toList();
    crowd.send(
        size(8_000, 100),
        i -> {
          String id = followable.get(i / 2 % followable.size()).id();
          String name = i % 2 == 0 ? "t" : "t" + i;
          return bytesOf(call(id, "path", ROOT + "/" + name, "service", name, "after", "0"));
        });
    Attacker writer = arena.connect(Attacker.Protocol.NATIVE); // the owner may have expired
    for (int i = 0; i < size(100, 5); i++) {
      Attacks.require(writer, List.of(new WriteOp.SetData(TARGET, LARGE, WriteOp.ANY_VERSION)));
    }
    hold("with all followers");
  }

  // --- helpers -----------------------------------------------------------------------------------

  private int size(int full, int small) {
    return arena.isFull ? full : small;
  }

  /** Keeps the connections open for a while, checks the heap, and resets them. */
  private void hold(String name) {
    crowd.linger(30, size(3_000, 0));
    arena.checkHeap(name);
    crowd.close();
  }

  /** Returns a valid request with the usual fields, and with further names and values. */
  private Call call(String id, Object... more) {
    Map<String, Object> fields = new HashMap<>(usual);
    for (int i = 0; i < more.length; i += 2) {
      fields.put((String) more[i], more[i + 1]);
    }
    Operation operation = OPERATIONS.stream().filter(it -> it.id().equals(id)).findAny().get();
    if (operation
        .schema()
        .path("required")
        .valueStream()
        .anyMatch(it -> !fields.containsKey(it.asText()))) {
      throw new IllegalStateException("Expected a usual value for each required field of " + id);
    }
    return operation.with(fields);
  }

  private String newLease() {
    return crowd.ask(call("createLease", "ttlMillis", 40_000)).text("lease");
  }

  private void create(String path, byte[] data) {
    Attacks.require(owner, List.of(new WriteOp.Create(path, data, CreateMode.PERSISTENT)));
  }

  /** Fills half of the memory with znodes of about this size. */
  private void fill(int bytes, IntFunction<String> path, byte[] data) {
    for (int i = 0; i < arena.budgetBytes / 2 / bytes; i++) {
      create(path.apply(i), data);
    }
  }
}
