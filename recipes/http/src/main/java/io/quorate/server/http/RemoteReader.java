package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.recipes.RequestCounts;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Application;
import io.quorate.recipes.config.internal.reader.ConfigReader;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.internal.process.ThisProcess;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the calls of a {@link ConfigReader} into tasks that an HTTP client fetches and answers. The
 * server never answers in its place, so a dead client can neither accept a value nor pass a stage.
 */
final class RemoteReader implements Application {
  /** The heap for an entry of a map, without the data that the session counts already. */
  private static final long ENTRY_BYTES = 64;

  /**
   * @param stored the values to return to; only in a task that applies a candidate
   */
  record Task(
      int id,
      String kind,
      @Nullable Map<String, EncodedValue> values,
      @Nullable Map<String, EncodedValue> stored) {}

  record Polled(long safeForMillis, boolean ready, @Nullable Task task) {}

  private record Pending(String kind, @Nullable Values values, Consumer<Parameters> onAnswer) {}

  final HostedSessions.Session session;
  private final List<String> paths;
  private final boolean validates;
  private final Duration ttl;
  private final NavigableMap<Integer, Pending> tasks = new TreeMap<>();
  private final Set<String> unreadable = new HashSet<>();
  private int lastTask;

  private final ConfigReader reader;
  private final boolean isStarting;
  private boolean hasUsed;
  private boolean needsRestart;
  private @Nullable RequestCounts requests;

  /** Whether the client has accepted stored values, to which it can return. */
  private boolean canReturn;

  private CompletableFuture<?> lastApplyEnded = completedFuture(true);

  /** Ends the wait of the last poll. */
  private CompletableFuture<Void> wakeUp = new CompletableFuture<>();

  private Subscription expiry = () -> {};

  /**
   * @param session must be connected
   */
  RemoteReader(
      HostedSessions.Session session, List<String> paths, boolean validates, boolean isStarting) {
    this.session = session;
    this.paths = paths;
    this.validates = validates;
    this.isStarting = isStarting;
    this.reader = new ConfigReader(session.client, this);
    ttl = session.client.sessionTimeout();
  }

  void start(boolean checksHealth) {
    Supplier<CompletableFuture<Map<String, String>>> health =
        () -> send("health", null, this::healthOf);
    ThisProcess.of(session.client).setRequests(() -> requests);
    reader.health(health).remote(checksHealth);
    Subscription losses = session.client.onSessionLost(loss -> session.close());
    renew();
    var unused =
        session.ended.thenRun(
            () -> {
              reader.abandon();
              losses.close();
              expiry.close();
              wakeUp.complete(null);
            });
  }

  /** Stops in order, unlike a client whose time to live has passed. */
  void close() {
    reader.close();
    session.close();
  }

  private void noteActivity(Parameters in) {
    hasUsed = in.flag("used");
    needsRestart = !isStarting && in.flag("needsRestart"); // The reader of a start knows more.
  }

  private Map<String, String> healthOf(Parameters in) {
    noteActivity(in);
    if (in.has("served")) {
      requests = new RequestCounts(in.number("served"), in.has("failed") ? in.number("failed") : 0);
    }
    return in.has("problem") ? Map.of("health check", in.text("problem")) : Map.of();
  }

  @Override
  public boolean isStarting() {
    return isStarting;
  }

  @Override
  public boolean hasUsed(Key key) {
    return hasUsed;
  }

  @Override
  public boolean needsRestart() {
    return needsRestart;
  }

  @Override
  public CompletableFuture<Verdict> check(Values values) {
    CompletableFuture<Parameters> answer = send("check", values, in -> in);
    // A new client can answer the check before it has said that it accepts the stored values.
    CompletableFuture<?> known = canReturn ? completedFuture(null) : lastApplyEnded;
    CompletableFuture<Verdict> verdict =
        answer.thenCombine(known, (in, ended) -> verdictOfCheck(in, values));
    var unused = verdict.whenComplete((done, cancelled) -> answer.cancel(false));
    return verdict;
  }

  private Verdict verdictOfCheck(Parameters in, Values values) {
    Use use =
        switch (in.text("effect")) {
          case "none" -> Use.UNREAD;
          case "restart" -> Use.START;
          default -> canReturn ? Use.LIVE : Use.START;
        };
    return unlessRejected(
        in, values, Verdict.of(values.proposed(), use, use == Use.LIVE, validates));
  }

  @Override
  public CompletableFuture<Verdict> apply(Values values) {
    if (values.isCandidate() && lastTask == 0) {
      ThisProcess process = ThisProcess.of(session.client);
      for (CompletableFuture<?> change : List.of(process.ready(), process.failedStart())) {
        var unused = change.thenRun(() -> wakeUp.complete(null));
      }
    }
    CompletableFuture<Verdict> verdict =
        send(
            "apply",
            values,
            in -> {
              canReturn |= !in.has("problem");
              noteActivity(in);
              return unlessRejected(in, values, Verdict.VALID);
            });
    lastApplyEnded = verdict.handle((answered, cancelled) -> true);
    return verdict;
  }

  /** The fault of a release with one value belongs to that value. */
  private static Verdict unlessRejected(Parameters in, Values values, Verdict verdict) {
    String path = values.proposed().size() == 1 ? values.proposed().iterator().next() : "";
    if (in.has("problem")) {
      return path.isEmpty()
          ? Verdict.rejected(null, in.text("problem"))
          : Verdict.rejected(Key.of(path), "is invalid: " + in.text("problem"));
    }
    return verdict.with(
        Use.START, in.list("unprovenKeys").stream().map(name -> new Key(path, name)).toList());
  }

  @Override
  public void refused(String path, @Nullable QuorateException refusal) {
    if (refusal != null && paths.contains(path)) {
      session.end(ClientFailures.toProblem(refusal));
    } else if (refusal == null ? unreadable.remove(path) : unreadable.add(path)) {
      // The reader keeps the path and a message that repeats it.
      session.grew((refusal == null ? -4 : 4) * (ENTRY_BYTES + path.length()));
    }
  }

  private <T> CompletableFuture<T> send(
      String kind, @Nullable Values values, Function<Parameters, T> result) {
    CompletableFuture<T> answered = new CompletableFuture<>();
    int id = ++lastTask;
    long bytes = values == null ? 0 : ENTRY_BYTES * values.znodes().size();
    // A check outlasts a change of the stored values, and keeps their old data in memory.
    long kept = kind.equals("check") && values != null ? bytes + bytesOf(values.stored()) : bytes;
    tasks.put(id, new Pending(kind, values, in -> answered.complete(result.apply(in))));
    session.grew(kept);
    var unused =
        answered.whenComplete(
            (answer, cancelled) -> {
              tasks.remove(id);
              session.grew(-kept);
            });
    wakeUp.complete(null);
    return answered;
  }

  private static long bytesOf(Map<String, Znode> znodes) {
    return znodes.values().stream().mapToLong(znode -> znode.stat().dataLength()).sum();
  }

  /** Ignores the answer to a task that is answered already or no longer needed. */
  boolean answer(Parameters in) {
    Pending task = tasks.get(in.number("task"));
    if (task != null) {
      task.onAnswer().accept(in);
    }
    return task != null;
  }

  private void renew() {
    expiry.close();
    expiry = session.queue.after(ttl, session::close);
  }

  /** Waits for the oldest open task after a number. An earlier poll stops waiting. */
  CompletableFuture<Polled> poll(ApiRequest request, int after, long waitMillis) {
    request.requireRecent();
    renew();
    // Only a poll shows that the answer to "open" has arrived. A client repeats a slow "open", and
    // the unused reader would fail each rollout by its silence.
    reader.follow(paths, paths);
    wakeUp.complete(null);
    CompletableFuture<Void> due =
        tasks.higherKey(after) == null ? new CompletableFuture<>() : completedFuture(null);
    wakeUp = due;
    Subscription timer =
        session.queue.after(
            Duration.ofMillis(Math.min(waitMillis, ttl.toMillis() / 3)), () -> due.complete(null));
    return session
        .queue
        .nextAfter(due)
        .thenApply(
            woken -> {
              timer.close();
              if (session.ended.isDone()) {
                throw session.ended.join();
              }
              Map.Entry<Integer, Pending> next = tasks.higherEntry(after);
              return new Polled(
                  safeForMillis(request),
                  (!isStarting || lastTask > 0) && ThisProcess.of(session.client).isReady(),
                  next == null ? null : taskOf(next.getKey(), next.getValue()));
            });
  }

  long safeForMillis(ApiRequest request) {
    return session.safeForMillis(request, ttl);
  }

  private static Task taskOf(int id, Pending task) {
    Values values = task.values();
    return values == null
        ? new Task(id, task.kind(), null, null)
        : new Task(
            id,
            task.kind(),
            encode(values.znodes()),
            values.isCandidate() && task.kind().equals("apply") ? encode(values.stored()) : null);
  }

  private static Map<String, EncodedValue> encode(Map<String, Znode> znodes) {
    Map<String, EncodedValue> values = new TreeMap<>();
    znodes.forEach(
        (path, znode) -> {
          if (znode.data() != null
              && !ConfigZnodes.isFolder(znode.stat(), false)
              && !ConfigZnodes.isSkipped(path)) {
            values.put(path, EncodedValue.of(znode.data(), Documents.textCodec(path)));
          }
        });
    return values;
  }
}
