package io.quorate.recipes.leader;

import io.quorate.client.QuorateClient;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.StandbyReports;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.lock.internal.AcquireRequest;
import io.quorate.recipes.lock.internal.LockPolicy;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.QueueEntry;
import io.quorate.recipes.lock.internal.QueueInspector;
import io.quorate.recipes.lock.internal.RequestType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads the znodes of an election: the queue of its lock, and the reports of its standbys. */
record ElectionZnodes(QuorateClient client, String path) {
  /** How long a wait that timed out may read the leader for its message. */
  private static final Duration TIME_TO_EXPLAIN = Duration.ofMillis(500);

  /** Returns the request with which a participant queues. */
  AcquireRequest request(String label, String id, Duration lockDelay, RecipeMeters meters) {
    return new AcquireRequest(
            "leadership of " + path, path, label, new LockPolicy(client, path, lockDelay), meters)
        .data(id.getBytes(StandardCharsets.UTF_8));
  }

  CompletableFuture<Optional<Participant>> leader() {
    return queue()
        .first(ElectionZnodes::mayLead)
        .thenApply(first -> first.map(ElectionZnodes::participant));
  }

  /** Returns the leader, or the holder of a lock on the path. */
  CompletableFuture<Optional<LockHolder>> holder() {
    return queue().first(any -> true);
  }

  /** Explains why a wait has timed out. It waits for the servers. */
  String whoLeads() {
    ElectionZnodes brief = new ElectionZnodes(client.withRequestTimeout(TIME_TO_EXPLAIN), path);
    return brief
        .leader()
        .thenCombine(
            brief.holder(),
            (leader, holder) ->
                leader
                    .map(it -> it.id() + " leads, session " + Zxid.format(it.sessionId()))
                    .or(() -> holder.map(it -> "nobody leads, because a lock is held by " + it))
                    .orElse("nobody leads"))
        .exceptionally(
            failure -> "who leads could not be read: " + Futures.unwrap(failure).getMessage())
        .join();
  }

  CompletableFuture<List<Participant>> participants() {
    return queued(Integer.MAX_VALUE).thenCompose(this::withStandbys);
  }

  CompletableFuture<List<Participant>> queued(int most) {
    return queue()
        .read(all -> all.requests().stream().filter(ElectionZnodes::mayLead).limit(most).toList())
        .thenApply(all -> all.stream().map(ElectionZnodes::participant).toList());
  }

  private CompletableFuture<List<Participant>> withStandbys(List<Participant> queued) {
    return RemoteTree.read(client, tree -> StandbyReports.read(tree, path))
        .thenApply(
            reports -> {
              List<Participant> all = new ArrayList<>(queued);
              for (Reports.Filed<String> each : reports) {
                if (queued.stream()
                    .noneMatch(
                        it -> it.sessionId() == each.session() && it.id().equals(each.value()))) {
                  all.add(new Participant(each.value(), 0, each.session()));
                }
              }
              return List.copyOf(all);
            });
  }

  /** Returns the name of the request behind the leader; empty if there is none. */
  CompletableFuture<String> nextWaiter() {
    return LockQueue.read(client, path)
        .thenApply(
            queue ->
                queue.requests().stream()
                    .filter(ElectionZnodes::mayLead)
                    .skip(1)
                    .map(QueueEntry::name)
                    .findFirst()
                    .orElse(""));
  }

  /** Asks the leader to step down, and returns it. */
  CompletableFuture<Optional<Participant>> depose() {
    return queue()
        .recall(type -> type == RequestType.ELECTION)
        .thenApply(asked -> asked.stream().findFirst().map(ElectionZnodes::participant));
  }

  private QueueInspector queue() {
    return new QueueInspector(client, path, LockQueue.Group.LOCKS);
  }

  private static boolean mayLead(QueueEntry request) {
    return request.type().mayLead();
  }

  private static Participant participant(LockHolder client) {
    return new Participant(client.clientName(), client.fencingToken(), client.sessionId());
  }
}
