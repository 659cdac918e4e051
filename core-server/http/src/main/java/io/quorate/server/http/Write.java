package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.Consistency;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoChildrenForEphemeralsException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.Acl;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.Attempts;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.lock.SequentialNames;
import io.quorate.server.web.HttpProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a write to a znode or a configuration: its revision, its guard and its
 * idempotency key.
 *
 * <p>With a key, the transaction also creates a receipt, which expires. A repeated transaction then
 * fails at any server, and the receipt supplies the first answer. The receipt is in the highest
 * ancestor in which the user may create znodes. So it counts for the quota of a tenant, and stays
 * out of the way of the application's znodes.
 */
final class Write {
  static final String KEY_HEADER = "idempotency-key";

  private static final String FOLDER = RecipePaths.RECEIPT + "http";
  private static final Duration RECEIPT_TIME = Duration.ofMinutes(10);
  private static final int KEY_CHARS_MAX = 255;
  private static final int ANCESTORS_MAX = 16;

  /** Replaces the revision in a receipt. A rollout does not know it beforehand. */
  private static final String BY_ROLLOUT = "rollout";

  record Written(String path, String revision, int version) {
    static Written of(String path, ZnodeRevision revision) {
      return new Written(path, revision.toString(), revision.version());
    }
  }

  /** One transaction, which must include the further operations. */
  interface Attempt {
    CompletableFuture<Written> run(QuorateClient client, Further further);
  }

  /** Supplies the guard and the creation of the receipt. */
  interface Further {
    /**
     * @param before the znode that the transaction replaces; null if it creates one
     */
    List<Op> ops(@Nullable ZnodeStat before);
  }

  private final LocalClients clients;
  private final String path;
  private final ApiRequest request;
  private final Parameters in;
  private final @Nullable String key;
  private final List<Op> guard;

  Write(LocalClients clients, ApiRequest request, Parameters in, String path) {
    this.clients = clients;
    this.request = request;
    this.in = in;
    this.path = path;
    key = request.headers().get(KEY_HEADER);
    if (key != null && (key.isEmpty() || key.length() > KEY_CHARS_MAX)) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected an Idempotency-Key of 1 to %d characters, found %d.",
          KEY_CHARS_MAX, key.length());
    }
    guard = guardOf(in);
  }

  static List<Op> guardOf(Parameters in) {
    Parameters grant = in.has("guard") ? in.object("guard") : null;
    return grant == null ? List.of() : List.of(Op.guard(grant.path("znode"), grant.fencingToken()));
  }

  boolean hasKey() {
    return key != null;
  }

  /** Fails unless a znode has the revision that the request names, if it names one. */
  void checkRevision(@Nullable ZnodeStat found) {
    String revision = ZnodeRevision.textOf(found);
    if (in.has("ifRevision") && !in.text("ifRevision").equals(revision)) {
      throw HttpProblem.Code.REVISION_MISMATCH.because(
          "Expected the revision %s of %s, found %s. Read it again.",
          in.text("ifRevision"), path, revision);
    }
  }

  private List<Op> withReceipt(String receipt, @Nullable ZnodeStat before) {
    return withReceipt(receipt, before == null ? "" : ZnodeRevision.of(before).next().toString());
  }

  private List<Op> withReceipt(String receipt, String revision) {
    CreateOptions options = CreateOptions.DEFAULT.withExpiry(RECEIPT_TIME).withParents();
    List<Op> ops = new ArrayList<>(guard);
    ops.add(Op.create(receipt, (fingerprint() + revision).getBytes(UTF_8), options));
    return ops;
  }

  /** Runs an attempt until no other client has changed the znode between its read and its write. */
  CompletableFuture<Written> repeat(QuorateClient client, Attempt attempt) {
    return new Attempts(client, path).repeat(inTime -> run(inTime, attempt));
  }

  /** Runs an attempt once. If it fails because it is a repetition, returns the first answer. */
  CompletableFuture<Written> run(QuorateClient client, Attempt attempt) {
    request.requireCurrent();
    if (key == null) {
      return attempt.run(client, before -> guard);
    }
    return placeReceipt(client)
        .thenCompose(
            at ->
                completedFuture(client)
                    .thenCompose(it -> attempt.run(it, before -> withReceipt(at, before)))
                    .exceptionallyCompose(failure -> firstAnswerOr(client, at, failure)));
  }

  /**
   * Starts a rollout, unless an earlier copy of the request has stored the value.
   *
   * @param rollout gets the further operations for its last transaction
   */
  CompletableFuture<?> unlessRepeated(Function<List<Op>, CompletableFuture<?>> rollout) {
    if (key == null) {
      return rollout.apply(guard);
    }
    QuorateClient client = clients.of(request.user());
    return placeReceipt(client)
        .thenCompose(
            at ->
                Znodes.find(client, at, Consistency.SESSION)
                    .thenCompose(
                        found -> {
                          CompletableFuture<?> answer =
                              found.isPresent()
                                  ? firstAnswer(found.get())
                                  : rollout.apply(withReceipt(at, BY_ROLLOUT));
                          return answer.<Object>thenApply(it -> it);
                        }));
  }

  /** The last stage may have undone the release, so the receipt alone proves no success. */
  private CompletableFuture<Written> ifStillStored(long zxid) {
    return clients
        .of(request.user())
        .existsAsync(path)
        .thenApply(
            found ->
                found
                    .filter(stat -> stat.mzxid() == zxid)
                    .map(stat -> Written.of(path, ZnodeRevision.of(stat)))
                    .orElseThrow(
                        () ->
                            HttpProblem.Code.CONFLICT.because(
                                "An earlier request with this Idempotency-Key has stored %s, but"
                                    + " the value was undone or replaced since. See"
                                    + " config/releases.",
                                path)));
  }

  private String fingerprint() {
    return RecipePaths.sha256(request.uri().replaceFirst("^.*?/v1/", "") + " " + in.canonical())
        + " ";
  }

  private CompletableFuture<String> placeReceipt(QuorateClient client) {
    List<String> ancestors = new ArrayList<>(List.of(ZnodePath.ROOT));
    for (int end = path.indexOf('/', 1);
        end > 0 && end <= Parameters.RECIPE_PATH_CHARS_MAX && ancestors.size() < ANCESTORS_MAX;
        end = path.indexOf('/', end + 1)) {
      ancestors.add(path.substring(0, end));
    }
    List<CompletableFuture<Boolean>> allowed = new ArrayList<>();
    // The following reads wait for this one, so each server finds the same place.
    var unused = client.existsAsync(ZnodePath.ROOT, Consistency.LINEARIZABLE);
    for (String ancestor : ancestors) {
      CompletableFuture<Boolean> mayCreate =
          client
              .getAclAsync(ancestor)
              .thenApply(found -> request.user().may(Acl.CREATE, found.acl()));
      allowed.add(Futures.orIf(OperationException.class, mayCreate, false));
    }
    return Futures.all(allowed)
        .thenApply(
            all -> {
              if (!all.contains(true)) {
                throw HttpProblem.Code.FORBIDDEN.because(
                    "An Idempotency-Key needs the permissions to read and to create in an ancestor"
                        + " of %s. Use ifRevision instead.",
                    path);
              }
              String folder = ZnodePath.child(ancestors.get(all.indexOf(true)), FOLDER);
              return ZnodePath.child(folder, RecipePaths.sha256(request.user().verified() + key));
            });
  }

  private CompletableFuture<Written> firstAnswerOr(
      QuorateClient client, String at, Throwable wrapped) {
    Throwable failure = Futures.unwrap(wrapped);
    if (!(failure instanceof OperationException || failure instanceof HttpProblem)) {
      return failedFuture(failure);
    }
    return Znodes.find(client, at, Consistency.LINEARIZABLE)
        .thenCompose(
            found ->
                found.isEmpty() ? failedFuture(explain(failure, at)) : firstAnswer(found.get()));
  }

  /** Another client can block the folder of the receipts. The request itself is valid then. */
  private static Throwable explain(Throwable failure, String receipt) {
    boolean isBlocked =
        failure instanceof NoChildrenForEphemeralsException || failure instanceof NoAuthException;
    if (isBlocked && ((OperationException) failure).path().equals(receipt)) {
      return HttpProblem.Code.UNAVAILABLE.because(
          "The server cannot store the receipt for the Idempotency-Key, because %s is ephemeral or"
              + " protected. Ask an operator to delete that znode, or use ifRevision.",
          ZnodePath.parent(receipt));
    }
    return failure;
  }

  private CompletableFuture<Written> firstAnswer(Znode found) {
    String text = found.data() == null ? "" : new String(found.data(), UTF_8);
    String fingerprint = fingerprint();
    if (!text.startsWith(fingerprint)) {
      throw HttpProblem.Code.KEY_REUSED.because(
          "Another request has used this Idempotency-Key. Use a new key for each change.");
    }
    if (text.endsWith(BY_ROLLOUT)) {
      return ifStillStored(found.stat().czxid());
    }
    ZnodeRevision replaced = ZnodeRevision.parse(text.substring(fingerprint.length()));
    // The receipt and a new znode are from the same transaction.
    ZnodeRevision revision =
        replaced != null ? replaced : new ZnodeRevision(found.stat().czxid(), 0);
    boolean isSequential = in.has("sequential") && in.flag("sequential");
    return (isSequential
            ? clients.readLatest(request.user(), client -> sequentialPath(client, revision.czxid()))
            : completedFuture(path))
        .thenApply(created -> Written.of(created, revision));
  }

  /** Finds the znode that a transaction has created, starting with the newest one. */
  private CompletableFuture<String> sequentialPath(QuorateClient client, long czxid) {
    int slash = path.lastIndexOf('/');
    String parent = slash == 0 ? ZnodePath.ROOT : path.substring(0, slash);
    String prefix = path.substring(slash + 1);
    return Futures.names(client.childrenAsync(parent))
        .thenCompose(
            names ->
                search(
                    client,
                    czxid,
                    SequentialNames.inOrder(prefix, names).stream()
                        .map(each -> ZnodePath.child(parent, each.name()))
                        .toList()));
  }

  private CompletableFuture<String> search(QuorateClient client, long czxid, List<String> paths) {
    if (paths.isEmpty()) {
      throw HttpProblem.Code.NOT_FOUND.because(
          "An earlier request with this Idempotency-Key has created its znode at %s, which has been"
              + " deleted since.",
          path);
    }
    String last = paths.get(paths.size() - 1);
    return client
        .existsAsync(last)
        .thenCompose(
            stat -> {
              long created = stat.map(ZnodeStat::czxid).orElse(Long.MAX_VALUE);
              return created == czxid
                  ? completedFuture(last)
                  : search(client, czxid, paths.subList(0, created < czxid ? 0 : paths.size() - 1));
            });
  }
}
