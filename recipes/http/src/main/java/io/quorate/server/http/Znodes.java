package io.quorate.server.http;

import io.quorate.client.Consistency;
import io.quorate.client.CreateOptions;
import io.quorate.client.MultiResult;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.internal.protocol.ConfigTenants;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.Attempts;
import io.quorate.recipes.lock.internal.DeletionGuard;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The endpoints for plain znodes. */
final class Znodes {
  private final LocalClients clients;
  private final View view;

  record Stat(
      String czxid,
      String mzxid,
      String pzxid,
      long ctimeMillis,
      long mtimeMillis,
      int version,
      int cversion,
      int aversion,
      @Nullable String ephemeralOwner,
      int dataLength,
      int numChildren,
      @Nullable Long expiresAtMillis) {
    static Stat of(ZnodeStat stat) {
      return new Stat(
          Long.toString(stat.czxid()),
          Long.toString(stat.mzxid()),
          Long.toString(stat.pzxid()),
          stat.ctimeMillis(),
          stat.mtimeMillis(),
          stat.version(),
          stat.cversion(),
          stat.aversion(),
          stat.ephemeralOwner() == 0 ? null : Zxid.format(stat.ephemeralOwner()),
          stat.dataLength(),
          stat.numChildren(),
          stat.expiresAtMillis() == 0 ? null : stat.expiresAtMillis());
    }
  }

  record State(
      String path,
      String revision,
      boolean exists,
      @Nullable String value,
      @Nullable String valueBase64,
      @Nullable Stat stat)
      implements View.State {}

  record Page(String path, List<String> children, boolean more) {}

  record Done(String path) {}

  Znodes(FairScheduler scheduler, LocalClients clients) {
    this.clients = clients;
    view = new View(scheduler, clients, WatchScope.ZNODE, Znodes::read);
  }

  /** Reads a znode that may be missing. */
  static CompletableFuture<Optional<Znode>> find(
      QuorateClient client, String path, Consistency consistency) {
    return Futures.orIfGone(
        client.getAsync(path, consistency).thenApply(Optional::of), Optional.empty());
  }

  private static CompletableFuture<State> read(QuorateClient client, String path) {
    return find(client, path, Consistency.SESSION)
        .thenApply(
            found -> {
              if (found.isEmpty()) {
                return new State(path, ZnodeRevision.MISSING, false, null, null, null);
              }
              ZnodeStat stat = found.get().stat();
              EncodedValue data = EncodedValue.of(found.get().data());
              String revision = ZnodeRevision.textOf(stat);
              return new State(
                  path, revision, true, data.value(), data.valueBase64(), Stat.of(stat));
            });
  }

  CompletableFuture<Response> get(ApiRequest request, Parameters in) {
    return view.answer(request, in, in.path("path"));
  }

  CompletableFuture<Page> children(ApiRequest request, Parameters in) {
    String path = in.path("path");
    return clients
        .readLatest(
            request.user(),
            client -> client.childrenPageAsync(path, in.text("afterName"), in.number("limit")))
        .thenApply(page -> new Page(path, page.names(), page.more()));
  }

  CompletableFuture<Write.Written> create(ApiRequest request, Parameters in) {
    String path = in.text("path"); // the name of a sequential znode can be empty
    CreateMode mode =
        in.flag("sequential") ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
    CreateOptions wanted =
        in.flag("parents") ? CreateOptions.of(mode).withParents() : CreateOptions.of(mode);
    byte[] data = in.data();
    var unused = Parameters.validated(() -> Op.create(path, data, wanted));
    List<Op> guard = Write.guardOf(in);
    QuorateClient client = clients.of(request.user());
    return ConfigTenants.optionsFor(client, path, wanted)
        .thenCompose(
            options -> multi(request, client, List.of(Op.create(path, data, options)), guard))
        .thenApply(done -> done.created(0))
        .thenApply(it -> Write.Written.of(it.path(), ZnodeRevision.of(it.stat())));
  }

  CompletableFuture<Write.Written> set(ApiRequest request, Parameters in) {
    String path = in.path("path");
    byte[] data = in.requiredData();
    return replace(request, in, List.of(), version -> Op.set(path, data, version));
  }

  CompletableFuture<Done> delete(ApiRequest request, Parameters in) {
    String path = in.path("path");
    return DeletionGuard.conditions(clients.of(request.user()), path)
        .thenCompose(
            conditions -> replace(request, in, conditions, version -> Op.delete(path, version)))
        .thenApply(written -> new Done(path));
  }

  /**
   * @param conditions precede the change in its transaction
   * @param change returns the operation for an expected version
   */
  private CompletableFuture<Write.Written> replace(
      ApiRequest request, Parameters in, List<Op> conditions, IntFunction<Op> change) {
    String path = in.path("path");
    List<Op> guard = Write.guardOf(in);
    QuorateClient client = clients.of(request.user());
    if (!in.has("ifRevision")) {
      // This needs no read, and so no permission to read.
      List<Op> ops = new ArrayList<>(conditions);
      ops.add(change.apply(WriteOp.ANY_VERSION));
      return multi(request, client, ops, guard)
          .thenApply(done -> written(path, client.spi().resultOf(done, conditions.size()).stat()));
    }
    return new Attempts(client, path)
        .repeat(
            inTime ->
                inTime
                    .existsAsync(path, Consistency.LINEARIZABLE)
                    .thenCompose(
                        found -> {
                          ZnodeStat stat = found.orElse(null);
                          Write.checkRevision(in, path, stat);
                          if (stat == null) {
                            throw HttpProblem.Code.NOT_FOUND.because(
                                "The znode %s does not exist.", path);
                          }
                          List<Op> ops = new ArrayList<>(conditions);
                          ops.add(Op.checkCzxid(path, stat.czxid()));
                          ops.add(change.apply(stat.version()));
                          return multi(request, inTime, ops, guard)
                              .thenApply(
                                  done ->
                                      written(
                                          path,
                                          client.spi().resultOf(done, ops.size() - 1).stat()));
                        }));
  }

  /**
   * @param stat null after a deletion
   */
  private static Write.Written written(String path, @Nullable ZnodeStat stat) {
    return new Write.Written(path, ZnodeRevision.textOf(stat), stat == null ? 0 : stat.version());
  }

  private static CompletableFuture<MultiResult> multi(
      ApiRequest request, QuorateClient client, List<Op> ops, List<Op> guard) {
    request.requireCurrent();
    return client.multiAsync(Stream.concat(ops.stream(), guard.stream()).toList());
  }
}
