package io.quorate.samples.traffic;

import io.quorate.recipes.discovery.Instance;
import io.quorate.server.process.ServerProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Three Quorate servers with their default settings. */
final class QuorateRegistry implements Registry {
  private final Path directory;
  private final ServerProcesses servers;

  QuorateRegistry(Path directory) throws IOException {
    this.directory = directory;
    this.servers = new ServerProcesses(directory, Application.JVM, "");
  }

  @Override
  public String starter() throws IOException {
    return Application.classPath("recipes/spring-boot-starter");
  }

  @Override
  public List<Integer> ports() {
    return servers.members().stream().map(servers::clientPort).toList();
  }

  @Override
  public List<String> settings(List<Integer> ports) {
    return List.of(
        "spring.profiles.active=quorate",
        "quorate.connect="
            + ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
  }

  @Override
  public List<String> callerSettings() {
    return List.of("quorate.local-copy=" + directory.resolve("local-copy"));
  }

  @Override
  public void drain(Application instance) {
    servers.command("service", "drain", "pay", id(instance), "--reason", "maintenance");
  }

  @Override
  public void resume(Application instance) {
    servers.command("service", "resume", "pay", id(instance));
  }

  private static String id(Application instance) {
    return Instance.at("127.0.0.1", instance.port()).id();
  }

  @Override
  public void start() throws IOException {
    for (int id : servers.members()) {
      if (!servers.isAlive(id)) {
        servers.start(id);
      }
    }
    servers.awaitAllServing();
  }

  @Override
  public void kill() throws InterruptedException {
    for (int id : servers.members()) {
      servers.kill(id);
    }
  }
}
