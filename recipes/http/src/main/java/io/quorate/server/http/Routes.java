package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.server.QuorateServer;
import io.quorate.server.base.Invariant;
import io.quorate.server.web.Response;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The operations of the description, each with the method that answers it. */
final class Routes {
  interface Endpoint {
    /**
     * Returns a future of a {@link Response}, of an {@link HttpApi.Later}, or of a value for its
     * JSON.
     */
    CompletableFuture<?> answer(ApiRequest request, Parameters in);
  }

  private final Description description = new Description();

  /** By the {@code operationId} of the description. */
  private final Map<String, Endpoint> endpoints = new HashMap<>();

  private final HostedSessions ofReaders;
  private final HostedSessions ofRollouts;
  private final Rollouts rollouts;

  Routes(QuorateServer server, FairScheduler scheduler, LocalClients clients) {
    Leases leases = new Leases(server, scheduler, clients);
    endpoints.put("createLease", leases::create);
    endpoints.put("renewLease", leases::renew);
    endpoints.put("revokeLease", leases::revoke);
    Grants locks = Grants.ofLocks(scheduler, clients, leases);
    endpoints.put("getLock", locks::get);
    endpoints.put("acquireLock", locks::acquire);
    endpoints.put("renewLock", locks::renew);
    endpoints.put("releaseLock", locks::release);
    Interventions interventions = new Interventions(clients);
    endpoints.put("recallLock", interventions::recall);
    endpoints.put("breakLock", interventions::breakLock);
    Grants elections = Grants.ofElections(scheduler, clients, leases);
    endpoints.put("getElection", elections::get);
    endpoints.put("acquireLeadership", elections::acquire);
    endpoints.put("renewLeadership", elections::renew);
    endpoints.put("releaseLeadership", elections::release);
    // The limits are separate, so that readers cannot block a release.
    ofReaders = new HostedSessions(server, scheduler, clients, "readers");
    ofRollouts = new HostedSessions(server, scheduler, clients, "rollouts");
    rollouts = new Rollouts(clients, ofRollouts);
    Configs configs = new Configs(scheduler, clients, rollouts);
    endpoints.put("getConfig", configs::get);
    endpoints.put("setConfig", configs::set);
    ReleaseEndpoints releases = new ReleaseEndpoints(clients, rollouts);
    endpoints.put("getReleases", releases::list);
    endpoints.put("getChanges", releases::changes);
    endpoints.put("publish", releases::publish);
    endpoints.put("rollBack", releases::rollBack);
    endpoints.put("purgeHistory", releases::purge);
    endpoints.put("getConfigStatus", releases::status);
    endpoints.put("approveStage", releases::approve);
    endpoints.put("abortRollout", releases::abort);
    endpoints.put("awaitRollout", rollouts::await);
    ConfigReaders readers = new ConfigReaders(clients, ofReaders);
    endpoints.put("openReader", readers::open);
    endpoints.put("pollReader", readers::poll);
    endpoints.put("answerTask", readers::answer);
    endpoints.put("closeReader", readers::close);
    ServiceEndpoints services =
        new ServiceEndpoints(
            scheduler,
            clients,
            leases,
            new ServiceReaders(scheduler, clients, server.options().clock()));
    endpoints.put("getServices", services::names);
    endpoints.put("getInstances", services::instances);
    endpoints.put("getTargets", services::targets);
    endpoints.put("register", services::register);
    endpoints.put("drain", services::drain);
    endpoints.put("deregister", services::deregister);
    endpoints.put("drainTraffic", services::drainTraffic);
    endpoints.put("resumeTraffic", services::resumeTraffic);
    endpoints.put("setWeight", services::setWeight);
    QueueEndpoints queues = new QueueEndpoints(clients);
    endpoints.put("getQueue", queues::get);
    endpoints.put("putItems", queues::put);
    endpoints.put("findFinishedItems", queues::finished);
    endpoints.put("getDeadLetters", queues::deadLetters);
    endpoints.put("requeueDeadLetter", queues::requeue);
    endpoints.put("deleteDeadLetter", queues::deleteDeadLetter);
    // These sessions expire after a shutdown, because their clients rely on the safe time.
    QueueConsumers consumers =
        new QueueConsumers(new HostedSessions(server, scheduler, clients, "consumers"));
    endpoints.put("openConsumer", consumers::open);
    endpoints.put("pollConsumer", consumers::poll);
    endpoints.put("settleItems", consumers::settle);
    endpoints.put("confirmItem", consumers::confirm);
    endpoints.put("closeConsumer", consumers::close);

    Znodes znodes = new Znodes(scheduler, clients);
    endpoints.put("getZnode", znodes::get);
    endpoints.put("getChildren", znodes::children);
    endpoints.put("createZnode", znodes::create);
    endpoints.put("setZnode", znodes::set);
    endpoints.put("deleteZnode", znodes::delete);
    endpoints.put(
        "getDescription", (request, in) -> completedFuture(Response.ok(description.text())));
  }

  Rollouts rollouts() {
    return rollouts;
  }

  void close() {
    ofRollouts.close();
    ofReaders.close();
  }

  /** Returns the operation at a path; null if there is no such operation. */
  Description.@Nullable Operation at(String path) {
    return description.at(path);
  }

  Endpoint of(Description.Operation operation) {
    return Invariant.present(endpoints.get(operation.id()), "an operation has no endpoint");
  }
}
