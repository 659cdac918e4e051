package io.quorate.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.http.Call;
import io.quorate.server.http.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The rows of {@link AccessMatrixTest} for the operations of the HTTP API. */
final class HttpAccessMatrix {
  /**
   * The rows run in this order, and only the owner keeps a lease until it ends. The columns are the
   * operation, its audited effect for the owner, the answer for a reader, the answer for any other
   * identity, and the path. "no-op" is a success with {@code ended: false}. All use the reader, the
   * consumer and the ticket of the owner.
   */
  private static final String ROWS =
      """
      getDescription    -            ok         ok        -
      createLease       connect      ok         ok        -
      renewLease        -            ok         ok        -
      acquireLock       create       forbidden  forbidden /billing/http/lock
      getLock           -            ok         forbidden /billing/http/lock
      renewLock         -            grant-lost grant-lost /billing/http/lock
      releaseLock       closeSession no-op      no-op     /billing/http/lock
      acquireLeadership create       forbidden  forbidden /billing/http/election
      getElection       -            ok         forbidden /billing/http/election
      renewLeadership   -            grant-lost grant-lost /billing/http/election
      releaseLeadership closeSession no-op      no-op     /billing/http/election
      acquireLock       create       forbidden  forbidden $STUCK
      recallLock        set          forbidden  forbidden $STUCK
      breakLock         label        forbidden  forbidden $STUCK
      revokeLease       closeSession ok         ok        -
      setConfig         set          forbidden  forbidden /billing/config
      getConfig         -            ok         forbidden /billing/config
      publish           label        forbidden  forbidden /billing/config
      getReleases       -            ok         forbidden /billing/config
      getChanges        -            ok         forbidden /billing/config
      rollBack          label        forbidden  forbidden /billing/config
      getConfigStatus   -            ok         forbidden /billing/config
      openReader        connect      ok         forbidden -
      pollReader        -            lease-ended lease-ended -
      answerTask        -            lease-ended lease-ended -
      closeReader       -            no-op      no-op     -
      approveStage      -            forbidden  not-found /billing/approved
      awaitRollout      -            not-found  not-found -
      abortRollout      -            forbidden  not-found /billing/aborted
      purgeHistory      purgeHistory forbidden  forbidden /billing/leaked
      register          create       forbidden  forbidden /services/billing/http
      getServices       -            ok         ok        -
      getInstances      -            ok         forbidden -
      getTargets        -            ok         forbidden -
      drain             set          not-found  not-found /services/billing/http
      deregister        closeSession no-op      no-op     /services/billing/http
      setWeight         create       forbidden  forbidden /services/billing/.quorate-overrides/one
      drainTraffic      create       forbidden  forbidden /services/billing/.quorate-overrides/one
      resumeTraffic     delete       forbidden  forbidden /services/billing/.quorate-overrides/one
      putItems          -            forbidden  forbidden /billing/queue
      getQueue          -            ok         forbidden /billing/queue
      openConsumer      -            ok         forbidden /billing/queue
      pollConsumer      -            lease-ended lease-ended -
      confirmItem       -            lease-ended lease-ended -
      findFinishedItems -            ok         forbidden /billing/queue
      settleItems       -            lease-ended lease-ended -
      getDeadLetters    -            ok         forbidden /billing/queue
      requeueDeadLetter -            forbidden  forbidden /billing/queue
      pollConsumer      -            lease-ended lease-ended -
      settleItems       -            lease-ended lease-ended -
      deleteDeadLetter  delete       forbidden  forbidden /billing/queue
      closeConsumer     -            no-op      no-op     -
      createZnode       create       forbidden  forbidden /billing/znode
      setZnode          set          forbidden  forbidden /billing/znode
      getZnode          -            ok         forbidden /billing/znode
      getChildren       -            ok         forbidden /billing
      deleteZnode       delete       forbidden  forbidden /billing/znode
      revokeLease       closeSession ok         ok        -
      """;

  record Row(Operation operation, String effect, String reader, String stranger, String path) {
    /** Returns the plain request, followed by each other way to ask for the same. */
    List<Call> calls(Map<String, Object> ofClient) {
      Map<String, Object> fields = new HashMap<>(ofClient);
      fields.putAll(Map.of("path", path, "service", "billing", "id", "http", "port", 80));
      if (operation.takes("reason")) {
        fields.putAll(Map.of("id", "one", "reason", "test", "weight", 1));
      }
      fields.putAll(Map.of("release", 2, "values", Map.of("", Map.of("value", "published"))));

      fields.putAll(Map.of("paths", List.of("/billing/leaked"), "task", 1, "stage", 1));
      // The item becomes a dead letter twice, as delivery 1 and as delivery 2.
      Object text = Objects.requireNonNull(ofClient.get("value"));
      fields.putAll(Map.of("items", List.of(Map.of("value", text, "id", "http")), "delivery", 1));
      fields.put("identities", List.of());
      if (operation.id().equals("settleItems")) {
        fields.put(
            "results",
            Stream.of(1, 2).map(it -> Map.of("delivery", it, "outcome", "reject")).toList());
      }
      Call plain = operation.with(fields);
      List<Call> calls = new ArrayList<>(List.of(plain));
      if (operation.isFollowable()) {
        fields.put("after", "0");
        calls.add(operation.with(fields));
      }
      return calls;
    }
  }

  private HttpAccessMatrix() {}

  /** Fails if an operation of the description has no row. */
  static List<Row> rows(String stuckLock) {
    List<Row> rows =
        ROWS.replace("$STUCK", stuckLock)
            .lines()
            .map(line -> line.split(" +"))
            .map(it -> new Row(Operation.of(it[0]), it[1], it[2], it[3], it[4]))
            .toList();
    assertThat(rows).extracting(Row::operation).hasSameElementsAs(Operation.all());
    return rows;
  }
}
