package io.quorate.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.cli.CommandRun;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Three servers with the security of docs/install.md, and the applications billing and pay. */
public final class Installation implements AutoCloseable {
  public final Path files;
  public final ServerProcesses servers;
  public final Quorate admin;

  /** Starts the servers. The parameters are those of {@link ServerProcesses}. */
  public Installation(
      Path directory, List<String> jvmOptions, String configuration, ServerProcesses.Hosts hosts)
      throws IOException, InterruptedException {
    files = directory.resolve("ensemble");
    succeed("", "init 127.0.0.1 --dir " + files);
    Path own = files.resolve("127.0.0.1");
    String settings =
        Files.readAllLines(own.resolve("quorate.conf")).stream()
            .filter(line -> line.matches("(tls|peer|auth)\\..*"))
            .map(line -> line.replaceFirst("^(tls\\S+|\\S+file) = ", "$0" + own + "/"))
            .collect(Collectors.joining("\n"));
    servers = new ServerProcesses(directory, jvmOptions, configuration + settings, hosts);
    for (int id : servers.members()) {
      awaitServer(id);
    }
    admin = Quorate.on(asAdmin(servers.connectString()).build());
    for (String name : List.of("billing", "pay")) {
      succeed("", "certificate issue %s --dir %s".formatted(name, files));
      addTenant("", name, name);
    }
  }

  /**
   * @param namespace the path of the environment, or empty
   * @param owner the name of a certificate
   */
  public void addTenant(String namespace, String name, String owner) {
    succeed(
        servers.connectString() + namespace,
        "tenant add %s --owner x509:CN=%s --timeout 60s --tls %s/admin --token-file %3$s/admin/token"
            .formatted(name, owner, files));
  }

  private static void succeed(String servers, String words) {
    CommandRun run = CommandRun.of(servers, words.split(" ", -1));
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  private QuorateClientBuilder asAdmin(String addresses) {
    return QuorateClient.builder(addresses)
        .tls(files.resolve("admin"))
        .tokenFile(files.resolve("admin/token"))
        .sessionTimeout(Duration.ofSeconds(40))
        .requestTimeout(Duration.ofMinutes(2));
  }

  public void awaitServer(int id) throws InterruptedException {
    try (QuorateClient client = asAdmin("127.0.0.1:" + servers.clientPort(id)).build()) {
      client.sync();
    }
  }

  public ServerStatus status(int id) {
    InetSocketAddress address =
        new InetSocketAddress(ServerProcesses.LOOPBACK, servers.clientPort(id));
    return asAdmin(servers.connectString()).spi().statusAsync(address).join();
  }

  public List<Long> pids() {
    return servers.members().stream().map(servers::pid).toList();
  }

  /** Stores a value without asking its readers. */
  public void store(String folder, String key, String value) throws InterruptedException {
    admin.releases(folder).draft().put(key, value.getBytes(UTF_8)).publish();
  }

  @Override
  public void close() throws InterruptedException {
    try (servers) {
      admin.close();
      admin.client().close();
    }
  }
}
