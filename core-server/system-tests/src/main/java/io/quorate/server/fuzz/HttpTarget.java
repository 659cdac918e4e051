package io.quorate.server.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.http.Call;
import io.quorate.server.http.Contract;
import io.quorate.server.http.Operation;
import io.quorate.server.http.RawConnection;
import io.quorate.server.http.RawConnection.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds valid and damaged requests from the OpenAPI description, and sends them to a real server.
 *
 * <p>A case is a series of requests on a subtree of its own. Later requests use the leases, tokens
 * and revisions of earlier answers. Each answer must conform to the description, and none may be a
 * server error. The server must refuse each request that the description forbids.
 */
final class HttpTarget implements FuzzTarget {
  private static final int REQUESTS_PER_CASE = 40;

  /** The fields of requests for which a field of an answer supplies values. */
  private static final Map<String, List<String>> LEARNED =
      Map.of(
          "lease", List.of("lease"),
          "fencingToken", List.of("fencingToken"),
          "znode", List.of("znode", "path"),
          "revision", List.of("after", "ifRevision"));

  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d{3}) [\\w ]+\r\n");

  private final LiveServer server;
  private final List<Operation> operations = Operation.all();
  private final Operation createLease = Operation.of("createLease");
  private final Operation revokeLease = Operation.of("revokeLease");
  private final Set<String> succeeded = new TreeSet<>();
  private long cases;

  HttpTarget(LiveServer server) {
    this.server = server;
  }

  @Override
  public List<byte[]> seeds() {
    return FuzzInput.randomSeeds(80, 3_000);
  }

  /** This thread only builds and validates requests. The adversary checks the server's memory. */
  @Override
  public long allocatedBytesMax() {
    return Long.MAX_VALUE;
  }

  /** Returns the ids of the operations that have succeeded at least once. */
  Set<String> succeeded() {
    return succeeded;
  }

  /** Returns whether most requests of the case have succeeded. */
  @Override
  public boolean run(FuzzInput input) throws IOException, InterruptedException {
    String root = "/fuzz-%09d".formatted(cases++);
    Map<String, List<String>> known = knownBelow(root);
    int oddOneIn = input.pick(List.of(3, 10, 100));
    int successes = 0;
    try {
      learn(known, ask(createLease.with(Map.of())));
      for (int i = 0; i < REQUESTS_PER_CASE; i++) {
        Operation operation = input.pick(operations);
        boolean prepares =
            (Stream.of("lease", "fencingToken", "id", "release").anyMatch(operation::takes)
                    || List.of("purgeHistory", "deleteZnode").contains(operation.id()))
                && input.oneIn(2);
        Map<String, List<String>> fitting = prepares ? withLeaseFor(operation, known) : known;
        if (Stream.of("reader", "ticket", "rollout").anyMatch(operation::takes)) {
          fitting = withRolloutFor(operation, root + "-rollout-" + i);
        }
        if (operation.path().startsWith("/v1/queues")) {
          fitting = withQueueFor(operation, root + "-queue-" + i, known);
        }
        SchemaValues values = new SchemaValues(input, fitting, oddOneIn);
        successes += attempt(operation, input, values, known) ? 1 : 0;
        if (fitting.containsKey("consumer")) {
          ask("closeConsumer", Map.of("consumer", fitting.get("consumer").get(0)));
        }
        if (fitting.containsKey("rollout")) {
          ask(
              "abortRollout",
              Map.of("path", fitting.get("path").get(0), "rollout", fitting.get("rollout").get(0)));
        }
        server.checkHealth();
      }
    } finally {
      for (String lease : known.get("lease")) {
        ask(revokeLease.with(Map.of("lease", lease)));
      }
    }
    return successes > REQUESTS_PER_CASE / 3;
  }

  private static Map<String, List<String>> knownBelow(String root) {
    Map<String, List<String>> known = new HashMap<>();
    Map.of(
            "path", List.of(root, root, root + "/a", root + "/s/i"),
            "znode", List.of(root),
            "root", List.of(root),
            "service", List.of("s"),
            "id", List.of("i"),
            "lease", List.<String>of(),
            "fencingToken", List.of("1"),
            "ifRevision", List.of("0"),
            "after", List.of("0"))
        .forEach((name, texts) -> known.put(name, new ArrayList<>(texts)));
    known.put("paths", List.of(root + "-read"));
    return known;
  }

  private static void learn(Map<String, List<String>> known, Answer answer) {
    LEARNED.forEach(
        (field, names) ->
            names.forEach(name -> known.get(name).addAll(answer.json().findValuesAsText(field))));
  }

  /** Returns values with a lease that fits an operation. Most earlier leases are used up. */
  private Map<String, List<String>> withLeaseFor(
      Operation operation, Map<String, List<String>> known) throws IOException {
    String lease = ask(createLease.with(Map.of())).text("lease");
    known.get("lease").add(lease);
    String path = known.get("root").get(0) + "-lease-" + known.get("lease").size();
    Map<String, Object> fields = new HashMap<>(Map.of("lease", lease, "path", path, "owner", "o"));
    fields.putAll(
        Map.of(
            "root",
            known.get("root").get(0),
            "service",
            "s",
            "id",
            ZnodePath.name(path),
            "host",
            "h",
            "port",
            1));
    fields.put("value", "1");
    String before =
        switch (operation.id()) {
          case "renewLock", "releaseLock", "recallLock", "breakLock" -> "acquireLock";
          case "renewLeadership", "releaseLeadership" -> "acquireLeadership";
          case "drain", "deregister", "drainTraffic", "resumeTraffic", "setWeight" -> "register";
          case "getChanges", "rollBack", "purgeHistory" -> "setConfig";
          case "deleteZnode" -> "createZnode";
          default -> "";
        };
    Map<String, List<String>> fitting = new HashMap<>(known);
    fitting.put("lease", List.of(lease));
    for (Operation first : operations) {
      if (first.id().equals(before)) {
        JsonNode answer = ask(first.with(fields)).json();
        for (String name : List.of("path", "id", "fencingToken")) {
          if (answer.has(name)) {
            fitting.put(name, List.of(answer.get(name).asText()));
          }
        }
      }
    }
    return fitting;
  }

  /** Returns the values of a new queue, whose consumer holds one item or has rejected it. */
  private Map<String, List<String>> withQueueFor(
      Operation operation, String path, Map<String, List<String>> known) throws IOException {
    ask("putItems", Map.of("path", path, "items", List.of(Map.of("value", "1", "id", "i"))));
    String consumer = ask("openConsumer", Map.of("path", path)).text("consumer");
    ask("pollConsumer", Map.of("consumer", consumer));
    if (!operation.takes("consumer")) {
      Map<String, ?> result = Map.of("delivery", 1, "outcome", "reject");
      ask("settleItems", Map.of("consumer", consumer, "results", List.of(result)));
    }
    Map<String, List<String>> fitting = new HashMap<>(known);
    fitting.putAll(Map.of("path", List.of(path), "consumer", List.of(consumer)));
    return fitting;
  }

  /** Returns the values of a new reader, or of a rollout that waits for approval. */
  private Map<String, List<String>> withRolloutFor(Operation operation, String path)
      throws IOException {
    if (operation.takes("reader")) {
      return Map.of(
          "reader", List.of(ask("openReader", Map.of("paths", List.of(path))).text("reader")));
    }
    JsonNode run =
        ask(
                "setConfig",
                Map.of(
                    "path",
                    path,
                    "value",
                    "1",
                    "stages",
                    "100%",
                    "withoutEvidence",
                    List.of(path),
                    "observeMillis",
                    0,
                    "approval",
                    true,
                    "waitMillis",
                    0))
            .json();
    String ticket = run.path("ticket").asText();
    while (!run.required("rollout").path("phase").asText().equals("waiting")) {
      run = ask("awaitRollout", Map.of("ticket", ticket, "waitMillis", 1)).json();
    }
    return Map.of(
        "path",
        List.of(path),
        "ticket",
        List.of(ticket),
        "rollout",
        List.of(run.at("/rollout/id").asText()));
  }

  private Answer ask(String id, Map<String, ?> fields) throws IOException {
    return ask(
        operations.stream().filter(it -> it.id().equals(id)).findAny().orElseThrow().with(fields));
  }

  private boolean attempt(
      Operation operation, FuzzInput input, SchemaValues values, Map<String, List<String>> known)
      throws IOException {
    JsonNode fields = values.of("", operation.schema());
    shortenWait(operation, fields);
    if (fields instanceof ObjectNode object && operation.takes("root") && !fields.has("root")) {
      object.put("root", known.get("root").get(0)); // the default is shared with other cases
    }
    Call call = operation.with(fields);
    List<String> wrong = Contract.ofRequest(call.method(), call.target(), call.body());
    if (input.oneIn(8)) {
      sendDamaged(input, call);
      return false;
    }
    Answer answer = ask(call);
    String exchange = "%s %.400s %.400s -> %.400s".formatted(operation, fields, call, answer);
    assertThat(answer.status()).as("%s", exchange).isLessThan(500);
    if (!wrong.isEmpty()) {
      assertThat(answer.code()).as("%s: %s", wrong, exchange).isIn("invalid-request", "too-large");
    }
    if (answer.status() == 200 && !operation.id().equals("getDescription")) {
      learn(known, answer);
    }
    if (answer.status() < 300) {
      succeeded.add(operation.id());
    }
    return answer.status() == 200;
  }

  /** Nobody would end a long wait. */
  private static void shortenWait(Operation operation, JsonNode fields) {
    long max = operation.schema().at("/properties/waitMillis/maximum").asLong();
    JsonNode wait = fields.path("waitMillis");
    if (fields instanceof ObjectNode object
        && (wait.isMissingNode()
            ? Stream.of("after", "stages", "ticket", "reader", "consumer").anyMatch(fields::has)
                && max > 0
            : wait.asLong() == max)) {
      object.put("waitMillis", 3);
    }
  }

  private Answer ask(Call call) throws IOException {
    RawConnection connection = new RawConnection(server.clientPort());
    try {
      connection.send(call.bytes());
      return connection.read().checkedFor(call);
    } finally {
      connection.abort(); // a long run would use up the local ports otherwise
    }
  }

  /** The damage can leave a valid request that waits, or an incomplete one. So this leaves. */
  private void sendDamaged(FuzzInput input, Call call) throws IOException {
    boolean inBody = !call.body().isEmpty() && input.oneIn(2);
    byte[] bytes =
        inBody
            ? call.body(new String(input.damage(call.body().getBytes(UTF_8)), UTF_8)).bytes()
            : input.damage(call.bytes());
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
      socket.getOutputStream().write(bytes);
      socket.shutdownOutput();
      String answers = new String(socket.getInputStream().readAllBytes(), UTF_8);
      assertThat(STATUS.matcher(answers).results().map(status -> status.group(1)))
          .as("%.400s", answers)
          .doesNotContain("500");
    } catch (SocketException e) {
      // The server resets a connection that it has not read to the end.
    }
  }
}
