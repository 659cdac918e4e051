package io.quorate.recipes.discovery;

import static io.quorate.recipes.internal.EnsembleFixture.STEADY_SESSION;
import static io.quorate.recipes.internal.EnsembleFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.group.ZnodeTakenException;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** The fixture of the discovery tests: an ensemble, its clients, and direct reads from a server. */
final class DiscoveryFixture implements AutoCloseable {
  static final Duration LONG = Duration.ofSeconds(20);
  static final Duration SHORT = Duration.ofMillis(200);
  static final Duration SESSION = Duration.ofSeconds(1);

  final EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3);
  private final List<AutoCloseable> handles = new ArrayList<>();
  private final List<QuorateClient> clients = new ArrayList<>();

  QuorateClient client(String name) {
    return keep(ensemble.client(ensemble.clientBuilder(name).sessionTimeout(STEADY_SESSION)));
  }

  QuorateClient keep(QuorateClient client) {
    clients.add(client);
    return client;
  }

  <T extends AutoCloseable> T keep(T handle) {
    handles.add(handle);
    return handle;
  }

  Registration register(QuorateClient client, String service, Instance instance)
      throws InterruptedException {
    Registration registration = keep(Quorate.on(client).register(service, instance).start());
    registration.await(LONG);
    return registration;
  }

  /** Starts a discovery that sees all earlier writes, even if this client's server lags. */
  Discovery discover(QuorateClient client, String service) throws InterruptedException {
    client.sync();
    Discovery discovery = keep(Quorate.on(client).discover(service).start());
    discovery.await(LONG);
    return discovery;
  }

  /** Returns the id of the instance that gets a call. */
  static String called(Discovery discovery) throws InterruptedException {
    return discovery.call(Instance::id);
  }

  static List<String> ids(Discovery discovery) {
    return discovery.instances().list().stream().map(Instance::id).toList();
  }

  void awaitIds(Discovery discovery, String... ids) {
    ensemble.await(
        discovery + " to show " + List.of(ids), () -> ids(discovery).equals(List.of(ids)));
  }

  void awaitPresent(Registration registration) {
    ensemble.await(registration + " to be there", registration::isPresent);
  }

  void awaitTaken(Registration registration) {
    ensemble.await(
        registration + " to wait",
        () -> registration.problem().filter(ZnodeTakenException.class::isInstance).isPresent());
  }

  /** Reads the current stat from the ensemble. */
  static Optional<ZnodeStat> stat(QuorateClient client, String path) {
    return get(client.syncAsync().thenCompose(synced -> client.existsAsync(path)));
  }

  static String data(QuorateClient client, String path) {
    Znode znode = get(client.syncAsync().thenCompose(synced -> client.getAsync(path)));
    byte[] data = znode.data();
    return data == null ? "" : new String(data, StandardCharsets.UTF_8);
  }

  static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    T taken = queue.poll(LONG.toMillis(), TimeUnit.MILLISECONDS);
    assertThat(taken).as("within " + LONG).isNotNull();
    return taken;
  }

  /** Closes the test's resources and undoes its faults. */
  void clean() throws Exception {
    for (int id : ensemble.ids()) {
      if (!ensemble.isRunning(id)) {
        ensemble.restart(id);
      }
    }
    ensemble.heal();
    ensemble.awaitServing();
    for (AutoCloseable handle : handles) {
      handle.close();
    }
    handles.clear();
    clients.forEach(QuorateClient::close);
    clients.clear();
  }

  @Override
  public void close() {
    ensemble.close();
  }
}
