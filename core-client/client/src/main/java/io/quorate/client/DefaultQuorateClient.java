package io.quorate.client;

import io.quorate.client.dispatch.SerialExecutor;
import io.quorate.client.internal.ClientSpi;
import io.quorate.client.session.SessionRequest;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Credential;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.NumberRange;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.Framing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks the arguments of callers and turns them into requests. Several views of a client can share
 * one {@link ClientCore}.
 */
final class DefaultQuorateClient extends QuorateClient {
  private static final int PAGE_NAMES = 1000;

  /** The largest size of all operations in a request. The rest of the frame is for other fields. */
  private static final int OPERATIONS_BYTES_MAX = Framing.BODY_BYTES_MAX - 1024;

  static final Duration NO_TIMEOUT = Duration.ofMillis(Long.MAX_VALUE);

  final ClientCore core;
  private final Paths paths;
  private final Duration requestTimeout;

  /** Completes futures. */
  private final SerialExecutor futures;

  /** Calls listeners. */
  private final SerialExecutor listeners;

  private final ClientSpi spi;

  /** See {@link ClientCall#awaited}. */
  private final boolean awaited;

  private final @Nullable ReadLimit readLimit;

  DefaultQuorateClient(ClientCore core, Duration requestTimeout) {
    this(core, core.paths, requestTimeout, core.callbacks, core.callbacks);
  }

  DefaultQuorateClient(
      ClientCore core,
      Paths paths,
      Duration requestTimeout,
      SerialExecutor futures,
      SerialExecutor listeners) {
    this(core, paths, requestTimeout, futures, listeners, null);
  }

  DefaultQuorateClient(
      ClientCore core,
      Paths paths,
      Duration requestTimeout,
      SerialExecutor futures,
      SerialExecutor listeners,
      @Nullable ReadLimit readLimit) {
    this.core = core;
    this.paths = paths;
    this.requestTimeout = requestTimeout;
    this.futures = futures;
    this.listeners = listeners;
    this.spi = new DefaultClientSpi(core, paths, requestTimeout, futures, listeners, this);
    this.awaited = false;
    this.readLimit = readLimit;
  }

  /** Creates the view that {@link #forWaiting} returns. */
  private DefaultQuorateClient(DefaultQuorateClient client) {
    this.core = client.core;
    this.paths = client.paths;
    this.requestTimeout = client.requestTimeout;
    this.futures = client.core.internal;
    this.listeners = client.listeners;
    this.spi = client.spi;
    this.awaited = true;
    this.readLimit = client.readLimit;
  }

  @Override
  public QuorateClient withRequestTimeout(Duration timeout) {
    return new DefaultQuorateClient(
        core,
        paths,
        QuorateClientBuilder.positive(timeout, "request timeout"),
        futures,
        listeners,
        readLimit);
  }

  @Override
  QuorateClient forWaiting() {
    return new DefaultQuorateClient(this);
  }

  // ---- writes ----------------------------------------------------------------------------------

  @Override
  public CompletableFuture<Created> createAsync(
      String path, byte @Nullable [] data, CreateOptions options) {
    return write(Op.create(path, data, options), Converters::created);
  }

  @Override
  public CompletableFuture<Void> deleteAsync(String path, int version) {
    return write(Op.delete(path, version), Converters::nothing);
  }

  @Override
  public CompletableFuture<ZnodeStat> setAsync(String path, byte @Nullable [] data, int version) {
    return write(Op.set(path, data, version), Converters::stat);
  }

  @Override
  public CompletableFuture<ZnodeStat> setAclAsync(String path, List<Acl> acl, int aversion) {
    return write(Op.setAcl(path, acl, aversion), Converters::stat);
  }

  @Override
  public CompletableFuture<ZnodeStat> setExpiryAsync(String path, Duration after) {
    return write(Op.setExpiry(path, after), Converters::stat);
  }

  @Override
  public CompletableFuture<ZnodeStat> clearExpiryAsync(String path) {
    return write(Op.clearExpiry(path), Converters::stat);
  }

  private <T> CompletableFuture<T> write(Op op, ClientCall.Converter<T> converter) {
    WriteOp write = op.write();
    requireSendable(List.of(op));
    ClientCall<T> call = call(write.title(), write.path(), List.of(op), converter);
    return core.submit(call, new SessionRequest.Write(op.inside(paths)), deadline());
  }

  @Override
  public CompletableFuture<MultiResult> multiAsync(List<Op> ops) {
    List<Op> all = List.copyOf(ops);
    if (all.isEmpty() || all.size() > DataLimits.MULTI_OPS_MAX) {
      throw new IllegalArgumentException(
          "expected a multi of 1 to %d operations, found %d"
              .formatted(DataLimits.MULTI_OPS_MAX, all.size()));
    }
    requireSendable(all);
    ClientCall<MultiResult> call =
        call(
            Failures.MULTI,
            "",
            all,
            (result, zxid) -> new MultiResult(zxid, ((OpResult.MultiDone) result).results()));
    WriteOp multi = new WriteOp.Multi(all.stream().map(op -> op.inside(paths)).toList());
    return core.submit(call, new SessionRequest.Write(multi), deadline());
  }

  /** Checks the size, because a server closes the connection if a request is too large. */
  private static void requireSendable(List<Op> ops) {
    long bytes = 0;
    for (Op op : ops) {
      byte[] data = op.write().data();
      if (data != null && data.length > DataLimits.DATA_BYTES_MAX) {
        throw tooLarge(
            "expected at most %d bytes of data, found %d"
                .formatted(DataLimits.DATA_BYTES_MAX, data.length));
      }
      bytes += op.write().bytes();
    }
    if (bytes > OPERATIONS_BYTES_MAX) {
      throw tooLarge(
          "expected a request of at most %d bytes, found %d"
              .formatted(OPERATIONS_BYTES_MAX, bytes));
    }
  }

  // ---- reads -----------------------------------------------------------------------------------

  @Override
  public CompletableFuture<Znode> getAsync(String path, Consistency consistency) {
    return read(path, ReadOp.Get::new, consistency, null, Converters::znode);
  }

  @Override
  public CompletableFuture<Znode> getAsync(String path, WatchListener listener) {
    return read(path, ReadOp.Get::new, Consistency.SESSION, listener, Converters::znode);
  }

  @Override
  public CompletableFuture<Optional<ZnodeStat>> existsAsync(String path, Consistency consistency) {
    return read(path, ReadOp.Exists::new, consistency, null, Converters::existence);
  }

  @Override
  public CompletableFuture<Optional<ZnodeStat>> existsAsync(String path, WatchListener listener) {
    return read(path, ReadOp.Exists::new, Consistency.SESSION, listener, Converters::existence);
  }

  @Override
  public CompletableFuture<Children> childrenAsync(String path, Consistency consistency) {
    return allChildren(path, consistency, null);
  }

  @Override
  public CompletableFuture<Children> childrenAsync(String path, WatchListener listener) {
    return allChildren(path, Consistency.SESSION, listener);
  }

  private CompletableFuture<Children> allChildren(
      String path, Consistency consistency, @Nullable WatchListener listener) {
    long deadline = deadline();
    // Only the first page needs the consistency and the watch, because later pages are not older.
    return allPages(
        after ->
            after.isEmpty()
                ? page(path, after, PAGE_NAMES, consistency, listener, deadline)
                : page(path, after, PAGE_NAMES, Consistency.SESSION, null, deadline));
  }

  /** See {@link ClientSpi#childrenAsync}. The limit of a page also counts the omitted names. */
  CompletableFuture<Children> childrenAsync(String path, NumberRange numbers) {
    long deadline = deadline();
    String at = paths.inside(Paths.valid(path));
    return allPages(
        after ->
            read(
                path,
                new ReadOp.Children(at, after, PAGE_MAX, numbers),
                Consistency.SESSION,
                null,
                deadline,
                Converters::childrenPage));
  }

  private static CompletableFuture<Children> allPages(
      Function<String, CompletableFuture<ChildrenPage>> read) {
    List<ChildrenPage> pages = new ArrayList<>();
    return forEachPage(read, page -> page.more() ? page.last() : "", pages::add, "")
        .thenApply(last -> join(pages, last.stat()));
  }

  private static Children join(List<ChildrenPage> pages, ZnodeStat stat) {
    ZnodeStat before = pages.get(0).stat();
    boolean atOneInstant = stat.czxid() == before.czxid() && stat.pzxid() == before.pzxid();
    List<String> names = pages.stream().flatMap(page -> page.names().stream()).toList();
    return new Children(names, atOneInstant, stat);
  }

  /**
   * Reads all pages and passes each one to {@code action}. Returns the last one.
   *
   * @param read reads the page after a name
   * @param next returns the last name of a page, or an empty text if no page follows
   */
  private static <P> CompletableFuture<P> forEachPage(
      Function<String, CompletableFuture<P>> read,
      Function<P, String> next,
      Consumer<P> action,
      String after) {
    return read.apply(after)
        .thenCompose(
            page -> {
              action.accept(page);
              String last = next.apply(page);
              return last.isEmpty()
                  ? CompletableFuture.completedFuture(page)
                  : forEachPage(read, next, action, last);
            });
  }

  @Override
  public CompletableFuture<ChildrenPage> childrenPageAsync(
      String path, String afterName, int limit) {
    return page(path, afterName, limit, Consistency.SESSION, null, deadline());
  }

  /** See {@link ClientSpi#childrenPageAsync}. */
  CompletableFuture<ChildrenPage> childrenPageAsync(
      String path, String afterName, int limit, WatchListener listener) {
    Objects.requireNonNull(listener, "listener");
    return page(path, afterName, limit, Consistency.SESSION, listener, deadline());
  }

  private CompletableFuture<ChildrenPage> page(
      String path,
      String afterName,
      int limit,
      Consistency consistency,
      @Nullable WatchListener listener,
      long deadline) {
    ReadOp op =
        new ReadOp.Children(paths.inside(Paths.valid(path)), afterName, Paths.validLimit(limit));
    return read(path, op, consistency, listener, deadline, Converters::childrenPage);
  }

  @Override
  public CompletableFuture<ChildrenData> childrenDataAsync(
      String path, String afterName, int limit) {
    return read(
        path,
        at -> new ReadOp.ChildrenData(at, afterName, Paths.validLimit(limit)),
        Consistency.SESSION,
        null,
        Converters::childrenData);
  }

  @Override
  public CompletableFuture<ZnodeAcl> getAclAsync(String path) {
    return read(path, ReadOp.GetAcl::new, Consistency.SESSION, null, Converters::acl);
  }

  @Override
  public CompletableFuture<ZnodeLifetime> getLifetimeAsync(String path) {
    return read(path, ReadOp.GetLifetime::new, Consistency.SESSION, null, Converters::lifetime);
  }

  CompletableFuture<OpResult.HistoryPage> historyAsync(String path, String fromKey, int versions) {
    return read(
        path,
        at -> new ReadOp.History(at, fromKey, versions),
        Consistency.SESSION,
        null,
        (page, zxid) -> (OpResult.HistoryPage) page);
  }

  @Override
  public CompletableFuture<Znode> valueAtAsync(String path, long number) {
    return read(
        path, at -> new ReadOp.ValueAt(at, number), Consistency.SESSION, null, Converters::znode);
  }

  @Override
  public CompletableFuture<Long> subtreeCountAsync(String path) {
    return read(path, ReadOp.SubtreeCount::new, Consistency.SESSION, null, Converters::count);
  }

  @Override
  public CompletableFuture<List<String>> ephemeralsAsync() {
    long deadline = deadline();
    List<String> paths = new ArrayList<>();
    return forEachPage(
            after -> ephemeralsPage(after, deadline),
            page ->
                page.more() && !page.paths().isEmpty()
                    ? page.paths().get(page.paths().size() - 1)
                    : "",
            page -> paths.addAll(page.paths()),
            "")
        .thenApply(last -> List.copyOf(paths));
  }

  private CompletableFuture<OpResult.Paths> ephemeralsPage(String afterPath, long deadline) {
    ReadOp op =
        new ReadOp.Ephemerals(
            paths.insidePrefix(""),
            afterPath.isEmpty() ? "" : paths.insidePrefix(afterPath),
            PAGE_NAMES);
    return read("", op, Consistency.SESSION, null, deadline, (page, zxid) -> (OpResult.Paths) page);
  }

  private <T> CompletableFuture<T> read(
      String path,
      Function<String, ReadOp> withPath,
      Consistency consistency,
      @Nullable WatchListener listener,
      ClientCall.Converter<T> converter) {
    ReadOp op = withPath.apply(paths.inside(Paths.valid(path)));
    return read(path, op, consistency, listener, deadline(), converter);
  }

  /**
   * Reads from the tree.
   *
   * @param path the path that the caller gave
   * @param op the operation with the path on the server
   */
  private <T> CompletableFuture<T> read(
      String path,
      ReadOp op,
      Consistency consistency,
      @Nullable WatchListener listener,
      long deadline,
      ClientCall.Converter<T> converter) {
    boolean linearizable = consistency == Consistency.LINEARIZABLE;
    SessionRequest request =
        listener == null
            ? SessionRequest.Read.plain(op, linearizable)
            : new SessionRequest.Read(
                op, linearizable, core.watchIds.incrementAndGet(), oneShot(path, listener));
    if (readLimit == null) {
      return core.submit(call(op.title(), path, List.of(), converter), request, deadline);
    }
    return readLimit.read(
        path,
        converter,
        counting -> core.submit(call(op.title(), path, List.of(), counting), request, deadline));
  }

  /** See {@link ClientSpi#peek}. */
  CompletableFuture<Optional<ZnodeStat>> peek(String path) {
    ClientCall<Optional<ZnodeStat>> call = call("peek", path, List.of(), Converters::existence);
    return core.submit(call, new SessionRequest.Peek(paths.inside(Paths.valid(path))), deadline());
  }

  private WatchTarget oneShot(String path, WatchListener listener) {
    return new WatchTarget(
        listeners, paths, path, listener, CompletableFuture.completedFuture(null), () -> {});
  }

  @Override
  public CompletableFuture<List<Identity>> whoAmIAsync() {
    ClientCall<List<Identity>> call = call("whoAmI", "", List.of(), Converters::identities);
    return core.submit(call, SessionRequest.Read.plain(new ReadOp.WhoAmI(), false), deadline());
  }

  /** See {@link ClientSpi#timeAsync}. */
  CompletableFuture<Long> timeAsync() {
    return ensembleInfo(
        false,
        (result, zxid) -> {
          if (result instanceof OpResult.EnsembleInfo info) {
            return info.timeMillis();
          }
          throw new ServerRefusedException(
              "This server is too old to tell its time. " + ErrorCode.UPGRADE_ADVICE);
        });
  }

  /** See {@link ClientSpi#requireVersionAsync}. */
  CompletableFuture<Void> requireVersionAsync(int version) {
    if (version <= core.stateVersion) {
      return CompletableFuture.completedFuture(null);
    }
    return ensembleInfo(
        true,
        (result, zxid) -> {
          int found = OpResult.EnsembleInfo.versionIn(result);
          if (found < version) {
            throw Failures.of(
                "version check",
                "",
                new OpResult.Failure(ErrorCode.UNIMPLEMENTED, 0, version, found));
          }
          return Converters.nothing(result, zxid);
        });
  }

  private <T> CompletableFuture<T> ensembleInfo(
      boolean linearizable, ClientCall.Converter<T> converter) {
    ReadOp op = new ReadOp.EnsembleInfo();
    ClientCall<T> call = call(op.title(), "", List.of(), converter);
    return core.submit(call, SessionRequest.Read.plain(op, linearizable), deadline());
  }

  @Override
  public CompletableFuture<Void> syncAsync() {
    ClientCall<Void> call = call("sync", "", List.of(), Converters::nothing);
    return core.submit(call, new SessionRequest.Sync(), deadline());
  }

  @Override
  public CompletableFuture<Void> addCredentialAsync(String scheme, byte[] credential) {
    Credential copied = new Credential(scheme, credential);
    ClientCall<Void> call = call("addCredential", scheme, List.of(), Converters::nothing);
    return core.submit(call, new SessionRequest.Authenticate(copied), deadline());
  }

  @Override
  public Watch watch(String path, WatchScope scope, WatchListener listener) {
    Objects.requireNonNull(listener, "listener");
    String serverPath = paths.inside(Paths.valid(path));
    long id = core.watchIds.incrementAndGet();
    ClientCall<Void> call = call("watch", path, List.of(), Converters::nothing);
    WatchTarget target =
        new WatchTarget(listeners, paths, path, listener, call.future, () -> unwatch(id, path));
    SessionRequest request = new SessionRequest.AddWatch(id, serverPath, scope.kind(), target);
    var unused = core.submit(call, request, deadline());
    return target;
  }

  private void unwatch(long id, String path) {
    ClientCall<Void> call = call("unwatch", path, List.of(), Converters::nothing);
    var unused = core.submit(call, new SessionRequest.RemoveWatch(id), Long.MAX_VALUE);
  }

  private long deadline() {
    return requestTimeout.equals(NO_TIMEOUT)
        ? Long.MAX_VALUE
        : Deadline.after(requestTimeout, core.clock).atNanos();
  }

  private <T> ClientCall<T> call(
      String operation, String path, List<Op> ops, ClientCall.Converter<T> converter) {
    return new ClientCall<>(
        futures,
        awaited,
        operation,
        path,
        ops,
        core.clock.getAsLong(),
        requestTimeout,
        (result, zxid) -> converter.convert(paths.outside(result), zxid));
  }

  // ---- session ----------------------------------------------------------------------------------

  @Override
  public ConnectionState state() {
    return core.state;
  }

  @Override
  public Subscription onStateChange(Consumer<ConnectionState> listener) {
    return core.stateListeners.add(listener, listeners);
  }

  @Override
  public Subscription onSessionLost(Consumer<SessionLoss> listener) {
    return core.lossListeners.add(listener, listeners);
  }

  @Override
  public long sessionId() {
    return core.sessionId;
  }

  @Override
  public Optional<String> server() {
    return Optional.ofNullable(core.server);
  }

  @Override
  public String describeConnection() {
    return core.describeConnection();
  }

  @Override
  public Deadline safeUntil() {
    return Deadline.at(core.originNanos + core.safeUntilNanos, core.platformClock);
  }

  @Override
  public String namespace() {
    return paths.root();
  }

  @Override
  public String clientName() {
    return core.clientName;
  }

  @Override
  public Duration sessionTimeout() {
    return core.sessionTimeout;
  }

  @Override
  public Duration requestTimeout() {
    return requestTimeout;
  }

  @Override
  public ClientSpi spi() {
    return spi;
  }

  @Override
  public void close() {
    core.close();
  }

  /** The cause lets a caller tell the size from other invalid arguments. */
  private static IllegalArgumentException tooLarge(String message) {
    return new IllegalArgumentException(message, new RequestTooLargeException(message));
  }
}
