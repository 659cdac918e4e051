package io.quorate.samples.traffic;

import io.quorate.server.embedded.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** One Eureka server. More servers would only add the delay of their replication. */
final class EurekaRegistry implements Registry {
  private final Path directory;
  private final String profiles;
  private final int port = FreePorts.find(1).get(0);
  private Application server;

  EurekaRegistry(Path directory, String profiles) throws IOException {
    this.directory = directory;
    this.profiles = "spring.profiles.active=" + profiles;
    this.server = launch();
  }

  private Application launch() throws IOException {
    return Application.start(
        directory,
        "EurekaServer",
        port,
        List.of(Application.classPath("samples/traffic/eureka-server")),
        List.of(profiles));
  }

  @Override
  public String starter() throws IOException {
    return Application.classPath("samples/traffic/eureka-client");
  }

  @Override
  public List<Integer> ports() {
    return List.of(port);
  }

  @Override
  public List<String> settings(List<Integer> ports) {
    return List.of(
        profiles,
        "eureka.instance.instance-id=${server.port}",
        "eureka.client.service-url.defaultZone=http://127.0.0.1:" + ports.get(0) + "/eureka/");
  }

  @Override
  public List<String> callerSettings() {
    return List.of(
        "eureka.client.register-with-eureka=false", "eureka.client.healthcheck.enabled=false");
  }

  @Override
  public void drain(Application instance) {
    server.await("PUT", status(instance, "OUT_OF_SERVICE"));
  }

  @Override
  public void resume(Application instance) {
    server.await("DELETE", status(instance, "UP"));
  }

  private static String status(Application instance, String value) {
    return "/eureka/apps/PAY/" + instance.port() + "/status?value=" + value;
  }

  @Override
  public void start() throws IOException {
    if (!server.process().isAlive()) {
      server = launch();
    }
    server.await("GET", "/actuator/health");
  }

  @Override
  public void kill() throws InterruptedException {
    server.kill();
  }
}
