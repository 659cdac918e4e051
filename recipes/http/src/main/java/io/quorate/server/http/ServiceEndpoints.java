package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.Consistency;
import io.quorate.client.NoAuthException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Addresses;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.discovery.DrainResult;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.Traffic;
import io.quorate.recipes.discovery.TrafficOverride;
import io.quorate.recipes.discovery.internal.InstanceLimits;
import io.quorate.recipes.discovery.internal.InstancePayload;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.discovery.internal.ServiceNames;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.discovery.internal.Workers;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The endpoints for the registration and the discovery of services. */
final class ServiceEndpoints {
  private static final String LABEL = "__meta_quorate_";
  private static final int CREATE_RETRIES = 2;

  private final LocalClients clients;
  private final Leases leases;
  private final View view;
  private final ServiceReaders readers;
  private final Drains drains;

  record Shown(
      String id,
      String revision,
      String host,
      int port,
      String scheme,
      String uri,
      String zone,
      int weight,
      int warmth,
      int effectiveWeight,
      Health health,
      boolean draining,
      boolean available,
      Map<String, String> attributes,
      @Nullable Overridden override,
      @Nullable DrainResult callers,
      @Nullable String znode,
      @Nullable String registration) {
    static Shown of(Instances.Entry entry) {
      TrafficOverride it = entry.override();
      return of(
          entry.instance(),
          entry.stat(),
          it == null ? null : new Overridden(it.draining(), it.weight(), it.author(), it.reason()),
          null,
          null);
    }

    static Shown of(
        Instance it,
        ZnodeStat stat,
        @Nullable Overridden override,
        @Nullable DrainResult callers,
        @Nullable Stored own) {
      return new Shown(
          it.id(),
          ZnodeRevision.textOf(stat),
          it.host(),
          it.port(),
          it.scheme(),
          uriOf(it),
          it.zone(),
          it.weight(),
          it.warmth(),
          it.effectiveWeight(),
          it.health(),
          it.draining(),
          it.isAvailable(),
          it.attributes(),
          override,
          callers,
          own == null ? null : own.path(),
          own == null ? null : own.registration());
    }
  }

  record Overridden(boolean draining, @Nullable Integer weight, String author, String reason) {}

  /** An instance as its owner has written it. */
  private record Stored(Instance instance, ZnodeStat stat, String path, String registration) {
    Shown shown(@Nullable DrainResult callers) {
      return Shown.of(instance, stat, null, callers, this);
    }
  }

  /** An instance that should get calls. */
  record Preferred(String id, String host, int port, String uri, int effectiveWeight) {
    static Preferred of(Instance it) {
      // A weighted choice fails if all weights are 0.
      return new Preferred(
          it.id(), it.host(), it.port(), uriOf(it), Math.max(1, it.effectiveWeight()));
    }
  }

  record State(
      String service,
      String revision,
      List<Preferred> preferred,
      List<Shown> instances,
      List<Shown> missing,
      List<String> invalid)
      implements View.State {
    static State of(String service, Instances all) {
      List<Shown> registered =
          all.entries().stream().filter(it -> !it.missing()).map(Shown::of).toList();
      List<Shown> missing =
          all.entries().stream().filter(Instances.Entry::missing).map(Shown::of).toList();
      return new State(
          service,
          View.revisionOf(registered, missing, all.invalid()),
          all.preferred().stream().map(Preferred::of).toList(),
          registered,
          missing,
          all.invalid());
    }
  }

  record Changed(String id, @Nullable DrainResult callers) {}

  record Names(List<String> services) {}

  /** A group of targets, in the format of Prometheus. */
  record Targets(List<String> targets, Map<String, String> labels) {}

  ServiceEndpoints(
      FairScheduler scheduler, LocalClients clients, Leases leases, ServiceReaders readers) {
    this.readers = readers;
    drains = new Drains(scheduler, clients);
    this.clients = clients;
    this.leases = leases;
    view =
        new View(
            scheduler,
            clients,
            WatchScope.RECURSIVE,
            (client, path) ->
                Roster.load(client, path).thenApply(all -> State.of(ZnodePath.name(path), all)));
  }

  private static String pathIn(Parameters in) {
    return ZnodePath.child(
        in.recipePath("root"), listedName(in.text("service"), "name of a service"));
  }

  private static String pathIn(Parameters in, String id) {
    return ZnodePath.child(pathIn(in), listedName(id, "id of an instance"));
  }

  private static String listedName(String name, String what) {
    return Parameters.validated(() -> InstanceLimits.validName(name, what));
  }

  private static String uriOf(Instance instance) {
    try {
      return instance.uri().toString();
    } catch (IllegalStateException e) {
      return instance.uriText(); // Curator's uriSpec can build any text
    }
  }

  private static Instance parse(String id, Znode znode) {
    UnreadableRecordException newer = InstancePayload.newer(id, znode.data());
    if (newer != null) {
      throw newer;
    }
    return InstancePayload.decode(id, Objects.requireNonNullElse(znode.data(), new byte[0]));
  }

  CompletableFuture<Response> instances(ApiRequest request, Parameters in) {
    String path = pathIn(in);
    CompletableFuture<Response> answer = view.answer(request, in, path);
    Subscription reading = readers.begin(request.user(), path, in.has("after"));
    return answer.whenComplete((response, failure) -> reading.close());
  }

  CompletableFuture<Names> names(ApiRequest request, Parameters in) {
    String root = in.recipePath("root");
    return clients
        .readLatest(request.user(), client -> ServiceNames.list(client, root))
        .thenApply(Names::new);
  }

  /** Includes instances that drain, are down or are missing, because their metrics matter most. */
  CompletableFuture<List<Targets>> targets(ApiRequest request, Parameters in) {
    String root = in.recipePath("root");
    if (in.has("service")) {
      String path = pathIn(in);
      return clients.readLatest(request.user(), client -> targetsAt(client, path));
    }
    return clients.readLatest(request.user(), client -> targetsBelow(client, root));
  }

  private static CompletableFuture<List<Targets>> targetsBelow(QuorateClient client, String root) {
    return ServiceNames.list(client, root)
        .thenCompose(
            names ->
                Futures.all(
                    names.stream()
                        .map(name -> targetsAt(client, ZnodePath.child(root, name)))
                        .map(
                            found -> Futures.orIf(NoAuthException.class, found, List.<Targets>of()))
                        .toList()))
        .thenApply(all -> all.stream().flatMap(List::stream).toList());
  }

  private static CompletableFuture<List<Targets>> targetsAt(QuorateClient client, String path) {
    return Roster.load(client, path).thenApply(found -> targetsOf(ZnodePath.name(path), found));
  }

  private static List<Targets> targetsOf(String service, Instances found) {
    Set<Instance> preferred = Set.copyOf(found.preferred());
    List<Targets> all = new ArrayList<>();
    for (Instances.Entry entry : found.entries()) {
      Instance it = entry.instance();
      Map<String, String> labels = new TreeMap<>();
      // Prometheus refuses the whole list if one name is invalid.
      it.attributes()
          .forEach(
              (name, value) ->
                  labels.put(LABEL + "attribute_" + name.replaceAll("\\W", "_"), value));
      labels.put(LABEL + "service", service);
      labels.put(LABEL + "id", it.id());
      labels.put(LABEL + "scheme", it.scheme());
      labels.put(LABEL + "zone", it.zone());
      labels.put(LABEL + "health", it.health().name());
      labels.put(LABEL + "draining", String.valueOf(it.draining()));
      labels.put(LABEL + "missing", String.valueOf(entry.missing()));
      labels.put(LABEL + "preferred", String.valueOf(preferred.contains(it)));
      labels.put(LABEL + "effective_weight", String.valueOf(it.effectiveWeight()));
      if (!it.host().isBlank() && it.port() > 0) {
        all.add(new Targets(List.of(Addresses.format(it.host(), it.port())), labels));
      }
    }
    return all;
  }

  CompletableFuture<Shown> register(ApiRequest request, Parameters in) {
    Instance wanted = Parameters.validated(() -> instanceIn(in));
    String path = pathIn(in, Parameters.validated(() -> Workers.validId(wanted.id())));
    return leases
        .once(
            request,
            LeaseId.in(in),
            session -> {
              if (in.has("ifRevision")) {
                throw notRegistered(path);
              }
              return create(session, in, wanted, CREATE_RETRIES);
            },
            (session, served) ->
                readOwn(session, served, path)
                    .thenCompose(
                        znode -> {
                          Instance was = registered(wanted.id(), znode).orElse(null);
                          Instance next = wanted.draining(was != null && was.draining());
                          return update(session, in, served, znode, next, was == null);
                        }))
        .thenApply(stored -> stored.shown(null));
  }

  /**
   * @param retries are needed if other workers register at the same time
   */
  private CompletableFuture<Stored> create(
      LeaseSession session, Parameters in, Instance instance, int retries) {
    QuorateClient client = session.client();
    // The node answers this before the next request.
    CompletableFuture<String> name = clients.nameOf(session.id().sessionId());
    return Workers.place(client, pathIn(in), instance, Zxid.format(session.id().sessionId()))
        .thenCompose(
            place -> {
              String path = place.path();
              // A process that returns keeps its registration, which may have an override.
              String joined = in.has("registration") ? null : place.registration();
              String registration = registrationOf(in, session.id(), joined);
              Op create =
                  Op.create(
                      path,
                      dataOf(in, instance, registration, session.id(), name.getNow("")),
                      ServiceZnodes.createOptions(Registration.KEEP_IF_MISSING).withParents());
              return Futures.recover(
                  NodeExistsException.class,
                  Parents.write(client, path, () -> client.multiAsync(create))
                      .thenApply(
                          done -> new Stored(instance, done.created(0).stat(), path, registration)),
                  () ->
                      retries > 0
                          ? create(session, in, instance, retries - 1)
                          : failedFuture(
                              HttpProblem.Code.ALREADY_EXISTS.because(
                                  "The instance %s has another address, or no session. Use another"
                                      + " id, or try again with a new lease when it has left.",
                                  path)));
            });
  }

  private static Instance instanceIn(Parameters in) {
    Instance at = Instance.at(in.text("host"), in.number("port")).scheme(in.text("scheme"));
    return new Instance(
            at.id(),
            at.host(),
            at.port(),
            at.scheme(),
            in.text("zone"),
            in.number("weight"),
            Health.valueOf(in.text("health")),
            false,
            in.texts("attributes"),
            at.uriText(),
            in.number("warmth"))
        .id(in.has("id") ? in.text("id") : at.id())
        .path(in.text("basePath"));
  }

  /** A damaged instance counts as absent, so that the next registration repairs it. */
  private static Optional<Instance> registered(String id, Znode znode) {
    try {
      return Optional.of(parse(id, znode));
    } catch (CodecException e) {
      return Optional.empty();
    }
  }

  CompletableFuture<Shown> drain(ApiRequest request, Parameters in) {
    String id = in.text("id");
    String path = pathIn(in, id);
    CompletableFuture<Stored> written =
        leases.once(
            request,
            LeaseId.in(in),
            session -> failedFuture(notRegistered(path)),
            (session, served) ->
                readOwn(session, served, path)
                    .thenCompose(
                        znode -> {
                          Instance was =
                              registered(id, znode).orElseThrow(() -> notRegistered(path));
                          return update(
                              session,
                              in,
                              served,
                              znode,
                              was.draining(in.flag("draining")),
                              znode.stat().version() == 0);
                        }));
    return written.thenCompose(
        stored ->
            in.flag("draining")
                ? Workers.forgetMissing(clients.of(request.user()), pathIn(in), stored.instance())
                    .thenCompose(
                        done ->
                            drains.await(request, in, path, stored.stat().mzxid(), stored::shown))
                : completedFuture(stored.shown(null)));
  }

  CompletableFuture<Changed> drainTraffic(ApiRequest request, Parameters in) {
    String id = in.text("id");
    return change(request, in, traffic -> traffic.drain(id, in.text("reason")))
        .thenCompose(
            zxid ->
                drains.await(
                    request, in, pathIn(in, id), zxid, callers -> new Changed(id, callers)));
  }

  CompletableFuture<Changed> resumeTraffic(ApiRequest request, Parameters in) {
    String id = in.text("id");
    return change(request, in, traffic -> traffic.resume(id, in.text("reason")))
        .thenApply(zxid -> new Changed(id, null));
  }

  CompletableFuture<Changed> setWeight(ApiRequest request, Parameters in) {
    String id = in.text("id");
    return change(
            request,
            in,
            traffic ->
                traffic.weight(
                    id,
                    in.has("weight") ? Integer.valueOf(in.number("weight")) : null,
                    in.text("reason")))
        .thenApply(zxid -> new Changed(id, null));
  }

  private CompletableFuture<Long> change(
      ApiRequest request, Parameters in, Function<Traffic, CompletableFuture<Long>> change) {
    String service = ZnodePath.parent(pathIn(in, in.text("id")));
    String author = Identity.authorOf(request.user().identities());
    return clients.read(
        request.user(),
        client -> {
          request.requireCurrent();
          return change.apply(new Traffic(client, service, author));
        });
  }

  private static HttpProblem notRegistered(String path) {
    return HttpProblem.Code.NOT_FOUND.because(
        "The instance %s is not registered with this lease. Register it again.", path);
  }

  private static CompletableFuture<Znode> readOwn(
      LeaseSession session, String served, String path) {
    if (!belongsTo(served, path)) {
      throw session.id().inUse(served);
    }
    return Znodes.find(session.client(), served, Consistency.SESSION)
        .thenApply(
            found ->
                found
                    .filter(znode -> znode.stat().ephemeralOwner() == session.id().sessionId())
                    .orElseThrow(session.id()::spent));
  }

  private static boolean belongsTo(String znode, String instance) {
    return ZnodePath.child(ZnodePath.parent(znode), Workers.idOf(ZnodePath.name(znode)))
        .equals(instance);
  }

  /**
   * Replaces an instance if the request names its revision, so that a late copy cannot undo a later
   * change. A request that would change nothing succeeds with any revision.
   *
   * @param needsNoRevision whether the znode has no change that a late copy could undo
   */
  private static CompletableFuture<Stored> update(
      LeaseSession session,
      Parameters in,
      String path,
      Znode znode,
      Instance next,
      boolean needsNoRevision) {
    ZnodeStat stat = znode.stat();
    String revision = ZnodeRevision.textOf(stat);
    String registration =
        registrationOf(in, session.id(), ServiceZnodes.registrationIn(znode.data()).orElse(null));
    byte[] data =
        InstancePayload.rewrite(
            path,
            znode.data(),
            dataOf(in, next, registration, session.id(), ServiceZnodes.clientIn(znode.data())));
    if (in.has("ifRevision") ? in.text("ifRevision").equals(revision) : needsNoRevision) {
      return session
          .client()
          .multiAsync(Op.checkCzxid(path, stat.czxid()), Op.set(path, data, stat.version()))
          .thenApply(done -> new Stored(next, done.stat(1), path, registration));
    }
    if (registered(next.id(), znode).equals(Optional.of(InstancePayload.decode(next.id(), data)))) {
      return completedFuture(new Stored(next, stat, path, registration));
    }
    throw HttpProblem.Code.REVISION_MISMATCH.because(
        "The instance %s has the revision %s. Send that as ifRevision to change it.",
        path, revision);
  }

  /** An update or a further worker keeps the registration, because an override is bound to it. */
  private static String registrationOf(Parameters in, LeaseId lease, @Nullable String stored) {
    if (stored != null) {
      return stored;
    }
    return in.has("registration") ? in.text("registration") : Zxid.format(lease.sessionId());
  }

  private static byte[] dataOf(
      Parameters in, Instance instance, String registration, LeaseId lease, String name) {
    try {
      return InstancePayload.encode(
          in.text("service"), instance, registration, Zxid.format(lease.sessionId()), name);
    } catch (IllegalArgumentException e) {
      throw HttpProblem.Code.TOO_LARGE.because(String.valueOf(e.getMessage()));
    }
  }

  CompletableFuture<Leases.Ended> deregister(ApiRequest request, Parameters in) {
    String path = pathIn(in, in.text("id"));
    return leases.release(
        request, LeaseId.in(in), (client, served) -> completedFuture(belongsTo(served, path)));
  }
}
