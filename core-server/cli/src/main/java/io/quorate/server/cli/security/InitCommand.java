package io.quorate.server.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import io.quorate.server.security.Authority;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate init}. Its templates are the resources of this package. */
@Command(
    name = "init",
    header = "Write the files for a secure ensemble",
    footer = {"quorate init n1 n2 n3", "quorate init --kubernetes quorate"},
    customSynopsis = {
      "quorate init [--dir=DIR] [--days=N] HOST...",
      "       quorate init [--dir=DIR] [--days=N] --kubernetes=NAME [--namespace=NS]"
    },
    description = {
      "Writes everything for a new, secure ensemble: a certificate authority, a certificate and a"
          + " configuration for each server, and tokens for an admin, backups and monitoring.",
      "It needs no network, and starts nothing. See docs/install.md."
    })
@Traits(group = Traits.Group.SERVERS, connects = false)
public final class InitCommand extends Subcommand {
  private static final ServerConfig DEFAULTS = ServerConfig.defaults();
  private static final List<String> USERS = List.of("admin", "backup", "monitoring");
  private static final String START_ON_HOSTS =
      """
      Next, for each HOST of %s: copy its directory there, and run sudo quorate-setup HOST.
      Without systemd, run quorate server --config HOST/quorate.conf instead.\
      """;
  private static final String START_HERE =
      """
      Next, start the servers on this machine:
        for host in %s; do quorate server --config %s/$host/quorate.conf >$host.log 2>&1 & done\
      """;

  private final Map<String, String> tokens = new LinkedHashMap<>();
  private final String peerSecret = EnsembleFiles.newSecret();

  @Mixin private final EnsembleFiles files = new EnsembleFiles();

  @Parameters(
      paramLabel = "HOST",
      description = "Names or addresses at which servers and clients reach the servers.")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--kubernetes",
      paramLabel = "NAME",
      description =
          "Write a Secret and values for the Helm chart, for pods NAME-0, NAME-1 and so on.")
  private @Nullable String release;

  @Option(
      names = "--namespace",
      paramLabel = "NS",
      description = "Namespace of the pods; default: default.")
  private @Nullable String namespace;

  @Option(
      names = "--cluster-domain",
      paramLabel = "DOMAIN",
      description = "DNS domain of the Kubernetes cluster; default ${DEFAULT-VALUE}.")
  private String clusterDomain = "cluster.local";

  @Override
  public Integer call() throws IOException {
    USERS.forEach(user -> tokens.put(user, EnsembleFiles.newSecret()));
    if (release != null && hosts.isEmpty()) {
      writeForKubernetes(label(release), label(Objects.requireNonNullElse(namespace, "default")));
    } else if (release == null && namespace == null && !hosts.isEmpty()) {
      writeForMachines();
    } else {
      throw new IllegalArgumentException(
          "expected either HOST..., or --kubernetes NAME with its options");
    }
    return ExitCodes.OK;
  }

  private void writeForMachines() throws IOException {
    List<PeerAddress> servers = checkedServers();
    boolean shareMachine = servers.size() > 1 && servers.get(0).address().isLoopback();
    Authority authority = files.createAuthority();
    for (PeerAddress server : servers) {
      String host = server.address().host();
      String directory = directoryOf(host);
      writeServer(authority, directory, List.of(host));
      files.write(
          directory + "/quorate.conf",
          template("quorate.conf")
              .formatted(
                  server.id(),
                  PeerAddress.print(servers),
                  shareMachine ? "data" : "/var/lib/quorate/data",
                  server.address().isLoopback() ? host : "0.0.0.0"));
    }
    writeAdmin(authority, addresses(DEFAULTS.client().port(), ","));
    writeMonitoringLogin(authority);
    files.write(
        "monitoring/prometheus.yml",
        template("prometheus.yml").formatted(addresses(DEFAULTS.admin().port(), "\", \"")));
    files.write("monitoring/alerts.yaml", template("alerts.yaml"));
    files.write("monitoring/dashboard.json", template("dashboard.json"));
    String directories =
        hosts.stream().map(InitCommand::directoryOf).collect(Collectors.joining(" "));
    String start = (shareMachine ? START_HERE : START_ON_HOSTS).formatted(directories, files.root);
    HostPort console = new HostPort(hosts.get(0), DEFAULTS.admin().port());
    context().out().print(template("machines.txt").formatted(files.root, start, console));
    if (hosts.size() < 3) {
      quorate.remark(
          "warning: with fewer than three servers, the failure of one stops the ensemble");
    }
  }

  /** Windows forbids the colons of an IPv6 address in a file name. */
  private static String directoryOf(String host) {
    return host.replace(':', '_');
  }

  private List<PeerAddress> checkedServers() {
    var unused = CertificateCommand.namesOfServer(hosts);
    List<String> names = new ArrayList<>(List.of(EnsembleFiles.AUTHORITY, "admin", "monitoring"));
    for (String host : hosts) {
      if (names.contains(host.toLowerCase(Locale.ROOT))) {
        throw new IllegalArgumentException(
            "expected each host once, and none named authority, admin or monitoring, found "
                + host);
      }
      names.add(host.toLowerCase(Locale.ROOT));
    }
    List<ServerLine> lines =
        IntStream.range(0, hosts.size())
            .mapToObj(
                i -> new PeerAddress(i + 1, new HostPort(hosts.get(i), DEFAULTS.ensemble().port())))
            .map(peer -> new ServerLine(peer, 0, null))
            .toList();
    return new ServerList(lines, 0).requireValid().peers();
  }

  private String addresses(int port, String separator) {
    return hosts.stream()
        .map(host -> new HostPort(host, port).toString())
        .collect(Collectors.joining(separator));
  }

  private static String label(String name) {
    if (!name.matches("[a-z0-9][a-z0-9-]{0,62}") || name.endsWith("-")) {
      throw new IllegalArgumentException(
          "expected a name of lower-case letters, digits and hyphens, found '" + name + "'");
    }
    return name;
  }

  private void writeForKubernetes(String name, String inNamespace) throws IOException {
    List<String> names = new ArrayList<>();
    for (String service : List.of(name, name + "-headless", "*." + name + "-headless")) {
      String svc = service + "." + inNamespace + ".svc";
      names.addAll(List.of(svc + "." + clusterDomain, svc, service + "." + inNamespace, service));
    }
    var unused = CertificateCommand.namesOfServer(names);
    Authority authority = files.createAuthority();
    writeServer(authority, "servers", names);
    // For kubectl port-forward. The pods have their own variables.
    writeAdmin(authority, "localhost:" + DEFAULTS.client().port());
    writeMonitoringLogin(authority);
    files.write("kustomization.yaml", template("kustomization.yaml").formatted(name, inNamespace));
    files.write("values.yaml", template("values.yaml").formatted(name, inNamespace, clusterDomain));
    context().out().print(template("kubernetes.txt").formatted(files.root, name, inNamespace));
  }

  private void writeServer(Authority authority, String directory, List<String> names)
      throws IOException {
    var unused = files.issue(authority, directory, CertificateCommand.namesOfServer(names));
    files.write(directory + "/peer.secret", peerSecret + "\n");
    files.write(directory + "/backup.token", tokens.get("backup") + "\n");
    StringBuilder users = new StringBuilder();
    tokens.forEach((user, token) -> users.append(Users.tokenLine(user, token)).append('\n'));
    files.write(directory + "/users", users.toString());
  }

  private void writeAdmin(Authority authority, String connect) throws IOException {
    files.write("admin/ca.crt", authority.certificate());
    files.write("admin/token", tokens.get("admin") + "\n");
    String directory = files.root.resolve("admin").toAbsolutePath().normalize().toString();
    files.write("admin/env", template("env").formatted(connect, directory.replace("'", "'\\''")));
  }

  private void writeMonitoringLogin(Authority authority) throws IOException {
    files.write("monitoring/ca.crt", authority.certificate());
    files.write("monitoring/token", tokens.get("monitoring") + "\n");
  }

  private static String template(String name) throws IOException {
    try (InputStream in = InitCommand.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
    }
  }
}
