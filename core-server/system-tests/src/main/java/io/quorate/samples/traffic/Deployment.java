package io.quorate.samples.traffic;

import io.quorate.server.embedded.FreePorts;
import io.quorate.server.faults.SocketThread;
import io.quorate.server.mutant.Mutant;
import io.quorate.server.process.Link;
import io.quorate.server.process.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A registry, two instances and a caller, which go through one fault after the other. */
final class Deployment implements AutoCloseable {
  private static final int INSTANCES = 2;
  private static final String READINESS = "/actuator/health/readiness";

  /** Longer than a session timeout, so that each fault includes the expiry. */
  private static final int FAULT_SECONDS = 15;

  private static final int CUT_SECONDS = 60;

  private final Path directory;
  private final Registry registry;
  private final Load load = new Load();
  private final Wire toServers = new Wire("instances to servers");
  private final List<ServerSocket> proxies = new ArrayList<>();
  private final List<Application> instances = new ArrayList<>();
  private final Map<Integer, Integer> grpcPorts = new HashMap<>();
  private @Nullable Application caller;
  private Weakness weakness = Weakness.NONE;

  Deployment(Path directory, Registry registry) throws IOException {
    this.directory = directory;
    this.registry = registry;
    for (int port : registry.ports()) {
      ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
      proxies.add(proxy);
      SocketThread.start(
          "proxy of " + port,
          () -> {
            while (!proxy.isClosed()) {
              toServers.connect(proxy.accept(), new byte[0], port);
            }
          });
    }
  }

  /** Waits for steady traffic, causes the fault, and returns the calls during it. */
  Result run(Fault fault, Weakness wanted) throws IOException, InterruptedException {
    prepare(wanted);
    load.awaitSteady(instances);
    int first = load.firstOpen();
    Instant began = Instant.now();
    switch (fault) {
      case CUT -> cut();
      case SICK -> failCalls("SICK");
      case KILL -> kill();
      case ROLLING_RESTART -> rollingRestart();
      case DRAIN -> drain();
      case OUTAGE -> outage();
    }
    return new Result(fault, began, load.since(first));
  }

  /** Starts the applications that do not yet run with the wanted weakness. */
  private void prepare(Weakness wanted) throws IOException, InterruptedException {
    Weakness before = weakness;
    weakness = wanted;
    load.pause();
    registry.start();
    if (instances.isEmpty() || !before.instanceSettings().equals(wanted.instanceSettings())) {
      instances.forEach(Application::stop);
      instances.clear();
      for (int i = 0; i < INSTANCES; i++) {
        instances.add(startInstance(freePort()));
      }
      for (Application instance : instances) {
        instance.await("GET", READINESS);
      }
    }
    if (caller == null || !before.hasSameCallerAs(wanted)) {
      restartCaller();
    } else {
      load.sendTo(caller);
    }
  }

  private void cut() {
    toServers.cut(Link.Direction.FORTH);
    toServers.cut(Link.Direction.BACK);
    load.continueFor(CUT_SECONDS);
    toServers.heal(true);
    load.continueFor(FAULT_SECONDS);
  }

  private void failCalls(String state) {
    instances.get(0).await("PUT", "/state/" + state);
    load.continueFor(FAULT_SECONDS);
    instances.get(0).await("PUT", "/state/HEALTHY");
  }

  private void kill() throws IOException, InterruptedException {
    Application victim = instances.get(0);
    victim.kill();
    load.continueFor(FAULT_SECONDS);
    instances.set(0, startInstance(victim.port()));
    instances.get(0).await("GET", READINESS);
  }

  /** As in Kubernetes, an instance stops when its successor is ready at another address. */
  private void rollingRestart() throws IOException {
    for (int i = 0; i < INSTANCES; i++) {
      Application next = startInstance(freePort());
      instances.add(next);
      next.await("GET", READINESS);
      instances.remove(0).stop();
    }
    load.awaitSteady(instances);
  }

  private void drain() {
    registry.drain(instances.get(0));
    failCalls("MAINTENANCE");
    registry.resume(instances.get(0));
  }

  private void outage() throws IOException, InterruptedException {
    registry.kill();
    load.continueFor(FAULT_SECONDS);
    restartCaller();
    load.continueFor(FAULT_SECONDS);
    registry.start();
    load.continueFor(FAULT_SECONDS);
  }

  private Application startInstance(int port) throws IOException {
    List<String> settings =
        new ArrayList<>(
            registry.settings(proxies.stream().map(ServerSocket::getLocalPort).toList()));
    settings.add("spring.grpc.server.address=127.0.0.1");
    settings.add("spring.grpc.server.port=" + grpcPorts.computeIfAbsent(port, http -> freePort()));
    settings.addAll(weakness.instanceSettings());
    return Application.start(
        directory,
        "Pay",
        port,
        List.of(Application.classPath("samples/traffic/pay"), registry.starter()),
        settings);
  }

  private void restartCaller() throws IOException, InterruptedException {
    load.pause();
    if (caller != null) {
      caller.kill();
    }
    List<String> classPath = new ArrayList<>();
    for (Mutant mutant : weakness.callerMutants()) {
      classPath.add(mutant.compile(Files.createTempDirectory(directory, mutant.name())).toString());
    }
    classPath.addAll(List.of(Application.classPath("samples/traffic/caller"), registry.starter()));
    List<String> settings = new ArrayList<>(registry.settings(registry.ports()));
    settings.addAll(registry.callerSettings());
    settings.addAll(weakness.callerSettings());
    caller = Application.start(directory, "Caller", freePort(), classPath, settings);
    caller.await("GET", "/ready");
    load.sendTo(caller);
  }

  private static int freePort() {
    return FreePorts.find(1).get(0);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    load.pause();
    load.close();
    if (caller != null) {
      caller.kill();
    }
    for (Application instance : instances) {
      instance.kill();
    }
    registry.kill();
    for (ServerSocket proxy : proxies) {
      proxy.close();
    }
    Files.write(
        directory.resolve("calls.log"), load.since(0).stream().map(Object::toString).toList());
  }
}
