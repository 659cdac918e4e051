package io.quorate.recipes.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.Deadline;
import io.quorate.client.GrantLostException;
import io.quorate.client.OverloadedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.WatchListener;
import io.quorate.client.internal.ClientSpi;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.FakeClient;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.lock.Acquirable;
import java.lang.reflect.InvocationHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: a break removes only the chosen holder, and the next one begins after its safe time. */
@Tag("slow")
class BreakTest extends EnsembleFixture {
  private interface Reads {
    CompletableFuture<?> answer(boolean watches, Supplier<CompletableFuture<?>> plainRead);
  }

  private static final Duration HOUR = Duration.ofHours(1);

  private static Duration breakSafely(QuorateClient operator, Grant grant) {
    return get(new Break(operator, grant.path()).safely(seen(operator, grant)));
  }

  private static GrantedRequest seen(QuorateClient operator, Grant grant) {
    get(operator.syncAsync());
    return get(GrantedRequest.withToken(operator, grant.path(), grant.fencingToken()));
  }

  private Acquirable<? extends Grant> lock(QuorateClient client, String kind) {
    Quorate quorate = Quorate.on(client);
    return switch (kind) {
      case "cached" -> quorate.lock(path + "-cached").cached();
      case "read" -> quorate.readWriteLock(path + "-read").readLock();
      case "write" -> quorate.readWriteLock(path + "-write").writeLock();
      case "permits" -> quorate.semaphore(path + "-permits", 3).withPermits(2);
      default -> quorate.lock(path);
    };
  }

  @Test
  void nextHolder_beginsAfterTheSafeTimeOfAFrozenOne() throws Exception {
    QuorateClient holder = client("holder");
    QuorateClient waiter = client("waiter");
    QuorateClient operator =
        kept(
            ensemble.client(
                ensemble.clientBuilder("operator").sessionTimeout(Duration.ofSeconds(5))));
    List<Grant> grants = new ArrayList<>();
    List<CompletableFuture<Boolean>> overlaps = new ArrayList<>();
    for (String kind : List.of("lock", "cached", "read", "write", "permits")) {
      Grant grant = lock(holder, kind).acquire(LONG);
      Acquirable<?> next =
          kind.equals("permits") ? lock(waiter, kind) : Quorate.on(waiter).lock(grant.path());
      grants.add(grant);
      overlaps.add(next.acquireAsync().thenApply(granted -> grant.isHeld()));
    }

    try (Subscription frozen = ensemble.freeze(holder)) {
      for (Grant grant : grants) {
        assertThat(breakSafely(operator, grant)).isEqualTo(STEADY_SESSION);
        assertThat(get(GrantedRequest.all(operator, grant.path()))).isEmpty();
        assertThatThrownBy(() -> operator.multi(grant.guard()))
            .isInstanceOf(GrantLostException.class);
      }
      ensemble.advance(STEADY_SESSION);

      assertThat(overlaps).map(EnsembleFixture::get).containsOnly(false);
    }
  }

  /** A client whose pings succeed, but whose reads of a znode go through a function. */
  private static InvocationHandler withReads(Object target, Reads reads) {
    return (self, method, arguments) -> {
      if (method.getName().equals("peek")) {
        return reads.answer(false, () -> ((ClientSpi) target).peek((String) arguments[0]));
      }
      if (method.getName().equals("getAsync")) {
        return reads.answer(
            arguments[arguments.length - 1] instanceof WatchListener,
            () -> ((QuorateClient) target).getAsync((String) arguments[0]));
      }
      Object result = FakeClient.call(target, method, arguments);
      if (result instanceof ClientSpi spi) {
        return FakeClient.spi(withReads(spi, reads));
      }
      return result instanceof QuorateClient view ? FakeClient.of(withReads(view, reads)) : result;
    };
  }

  @Test
  void holderWithoutAWatch_getsNoFurtherSafeTimeFromPings() throws Exception {
    QuorateClient deaf =
        FakeClient.of(
            withReads(client("holder"), (watches, plainRead) -> new CompletableFuture<>()));
    CompletableFuture<GrantLoss> loss = new CompletableFuture<>();
    Grant grant = lock(deaf, "lock").acquire(LONG).onLost(loss::complete);
    Grant reader =
        Quorate.on(deaf).readWriteLock(path + "-rw").writeLock().acquire(LONG).downgrade();
    QuorateClient other = client("other");
    Grant watching = lock(other, "cached").acquire(LONG);
    CompletableFuture<Boolean> overlap =
        lock(other, "lock").acquireAsync().thenApply(next -> grant.isHeld());

    breakSafely(other, grant);
    ensemble.advance(STEADY_SESSION);

    assertThat(get(overlap)).isFalse();
    assertThat(get(loss).reason()).contains("not confirmed");
    assertThat(reader.isHeld()).isFalse();
    assertThat(watching.isHeld()).isTrue();
    await(
        "the removal of the reader", () -> get(GrantedRequest.all(other, reader.path())).isEmpty());
  }

  @Test
  void claimThatIsBrokenBeforeItsWatch_isNeverHeld() throws Exception {
    CompletableFuture<Boolean> broken = new CompletableFuture<>();
    QuorateClient holder = client("holder");
    QuorateClient operator = client("operator");
    Reads late = (watches, plainRead) -> broken.thenCompose(done -> plainRead.get());
    CreateOptions ephemeral = CreateOptions.of(CreateMode.EPHEMERAL).withParents();
    Ephemeral run = Ephemeral.of(holder.create(path + "/" + Claim.RUN, null, ephemeral));
    ZnodeGrant grant =
        new ZnodeGrant(
            FakeClient.of(withReads(holder, late)),
            path,
            run,
            null,
            List.of(),
            new RecipeMeters(holder.spi().meters(), "test"));
    CompletableFuture<?> begun = grant.beginClaim();

    get(operator.syncAsync());
    get(new Break(operator, path).safely(get(Claim.all(operator, path)).get(0)));
    assertThat(grant.isHeld()).isFalse();
    assertThat(begun).isNotDone();
    get(holder.syncAsync());
    broken.complete(true);

    get(begun);
    assertThat(grant.isHeld()).isFalse();
  }

  @Test
  void holderWhoseWatchIsRefused_staysSafeByPlainReads() throws Exception {
    CompletableFuture<Boolean> refusal = new CompletableFuture<>();
    Reads refusing =
        (watches, plainRead) -> {
          if (!watches) {
            return plainRead.get();
          }
          refusal.complete(true);
          return CompletableFuture.failedFuture(new OverloadedException("no memory"));
        };
    Grant grant = lock(FakeClient.of(withReads(client("holder"), refusing)), "lock").acquire(LONG);
    get(refusal);
    Deadline first = grant.safeUntil();

    ensemble.advance(STEADY_SESSION.dividedBy(2));

    await("a later safe time", () -> grant.isHeld() && first.isBefore(grant.safeUntil()));
  }

  /** On a new connection, a pong can overtake the events that the client has missed. */
  @Test
  void holderThatReconnects_doesNotRelyOnItsWatch() throws Exception {
    int server = ensemble.followers().get(0);
    QuorateClient holder = clientOf(server, "holder");
    CompletableFuture<Boolean> read = new CompletableFuture<>();
    QuorateClient withoutEvents =
        FakeClient.of(
            withReads(
                holder,
                (watches, plainRead) ->
                    plainRead.get().whenComplete((found, failure) -> read.complete(true))));
    CompletableFuture<GrantLoss> loss = new CompletableFuture<>();
    Grant grant = lock(withoutEvents, "lock").acquire(LONG).onLost(loss::complete);
    get(read);

    ensemble.kill(server);
    breakSafely(clientOf(ensemble.leader(), "operator"), grant);
    ensemble.restart(server);

    assertThat(get(loss).fencingToken()).isEqualTo(grant.fencingToken());
  }

  /** ORESoftware/live-mutex#131: a forced unlock with a wrong id evicted the rightful holder. */
  @Test
  void laterHolderWithTheSameName_isNotHit() throws Exception {
    QuorateClient client = client("app");
    client.create("/reused", null);
    Grant first = Quorate.on(client).lock("/reused").acquire(LONG);
    GrantedRequest seen = seen(client, first);
    first.close();
    client.delete("/reused");
    Grant second = Quorate.on(client).lock("/reused").acquire(LONG);
    Break action = new Break(client, "/reused");

    for (CompletableFuture<?> late :
        List.of(
            action.safely(seen),
            action.unsafely(seen),
            action.unsafely(null),
            GrantedRequest.withToken(client, "/reused", first.fencingToken()))) {
      assertThatThrownBy(() -> get(late)).isInstanceOf(GrantedRequest.RefusedException.class);
    }
    get(seen.recall(client));

    assertThat(seen(client, second).path()).isEqualTo(seen.path());
    assertThat(seen(client, second).znode().stat().version()).isZero();
  }

  @Test
  void holderOfAnotherLibrary_isOnlyBrokenUnsafely() throws Exception {
    QuorateClient client = client("app");
    client.create("/foreign", null);
    Break action = new Break(client, "/foreign");
    for (String label : List.of("_c_" + new UUID(1, 2) + "-lock-", "0af1__lock__", "lock-", "x-")) {
      client.create("/foreign/" + label, null, CreateMode.EPHEMERAL_SEQUENTIAL);
      GrantedRequest holder = get(GrantedRequest.all(client, "/foreign")).get(0);

      assertThatThrownBy(() -> get(action.safely(holder))).hasMessageContaining("Stop its process");
      get(action.unsafely(holder));
      assertThat(client.children("/foreign").names()).isEmpty();
    }
  }

  @Test
  void unsafeBreak_clearsAllPlaceholders() throws Exception {
    QuorateClient client = client("app");
    Break action = new Break(client, path);
    var lock = Quorate.on(client).lock(path).lockDelay(HOUR).minHold(HOUR);

    get(action.unsafely(seen(client, lock.acquire(LONG))));
    breakSafely(client, lock.acquire(LONG));
    assertThat(get(LockQueue.read(client, path)).placeholders())
        .map(QueueEntry::placeholder)
        .containsExactly(Placeholder.DELAY, Placeholder.HOLD, Placeholder.BROKEN);
    get(action.unsafely(null));

    lock(client, "lock").acquire(LONG);
    assertThat(client.children(path).names()).noneMatch(name -> name.startsWith("~"));
  }

  @Test
  void permitBeyondASmallerLimit_canBeBroken_andTheOtherStays() throws Exception {
    QuorateClient client = client("app");
    var pool = Quorate.on(client).semaphore(path, 2);
    Grant first = pool.acquire(LONG);
    Grant second = pool.acquire(LONG);
    pool.setLimit(1);

    breakSafely(client, second);

    await("the loss", () -> !second.isHeld());
    client.multi(first.guard());
  }

  @Test
  void answerInOneReadWithTheDeletion_doesNotExtendTheSafeTime() throws Exception {
    QuorateClient holder = clientOf(ensemble.leader(), "holder").spi().onIoThread();
    QuorateClient operator = clientOf(ensemble.leader(), "operator");
    Grant grant = lock(holder, "lock").acquire(LONG);
    CompletableFuture<Boolean> watching = new CompletableFuture<>();
    grant.onRecall(() -> watching.complete(true));
    Quorate.on(operator).lock(path).recall();
    get(watching);
    // This listener runs after the read from the socket, and before that of the grant.
    CompletableFuture<Deadline> meanwhile = new CompletableFuture<>();
    get(holder.existsAsync("/before", event -> meanwhile.complete(grant.safeUntil())));
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    get(operator.existsAsync("/after", event -> written.complete(true)));
    Executor ioThread = holder.spi().executor();

    Deadline latest =
        get(
            CompletableFuture.supplyAsync(
                () -> {
                  get(operator.createAsync("/before", null));
                  breakSafely(operator, grant);
                  Deadline end =
                      Deadline.after(
                          STEADY_SESSION.multipliedBy(9).dividedBy(10), holder.spi()::nanoTime);
                  var unused = holder.createAsync("/after", null);
                  ioThread.execute(() -> get(written.thenCompose(done -> operator.syncAsync())));
                  return end;
                },
                ioThread));

    assertThat(get(meanwhile).isBefore(latest)).isTrue();
  }
}
