package io.quorate.server.cli.members;

import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.connection.ServerAddress;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.cli.command.ClientOptions;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.status.HealthFinding;
import io.quorate.server.status.HealthRules;
import io.quorate.server.status.Observation;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * The status of several servers, and their problems.
 *
 * @param answers one for each named server, and for each other member that has answered
 * @param complete whether all connected members have answered
 */
public record Survey(List<Observation> answers, boolean complete) {

  /** Asks the named servers at once, and then the other members through them. */
  public static Survey take(QuorateClientBuilder builder, List<String> servers)
      throws InterruptedException {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    servers.forEach(server -> addresses.putAll(addressesOf(server)));
    Survey survey = ask(builder, addresses);
    // By now the leader has noticed whether a member that did not answer hangs.
    return survey.complete() ? survey : ask(builder, addresses);
  }

  /** Asks the servers of a command for their admin ports, and returns the URLs with commas. */
  public static String adminUrls(ClientOptions client) throws InterruptedException {
    List<String> urls = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String server : client.connectString().addresses()) {
      ServerAddress name = ServerAddress.parse(server);
      InetSocketAddress address = InetSocketAddress.createUnresolved(name.host(), name.port());
      Observation answer = await(server, client.builder().spi().statusAsync(address));
      ServerStatus.Host host =
          answer.status() == null ? ServerStatus.Host.NONE : answer.status().host();
      if (host.adminPort() == 0) {
        failures.add(
            server + ": " + (answer.status() == null ? answer.failure() : "it has no admin port"));
      } else {
        urls.add(
            (host.adminUsesTls() ? "https://" : "http://")
                + new ServerAddress(name.host(), host.adminPort()));
      }
    }
    if (urls.isEmpty()) {
      throw new CommandFailure(ExitCodes.UNAVAILABLE, String.join("; ", failures));
    }
    return String.join(",", urls);
  }

  private static Survey ask(QuorateClientBuilder builder, Map<String, InetSocketAddress> addresses)
      throws InterruptedException {
    Map<String, CompletableFuture<ServerStatus>> asked = new LinkedHashMap<>();
    addresses.forEach((name, address) -> asked.put(name, builder.spi().statusAsync(address)));
    List<Observation> answers = new ArrayList<>();
    for (Map.Entry<String, CompletableFuture<ServerStatus>> request : asked.entrySet()) {
      answers.add(await(request.getKey(), request.getValue()));
    }

    Survey named = new Survey(List.copyOf(answers), true);
    Map<Integer, Map.Entry<String, CompletableFuture<ServerStatus>>> relayed = new TreeMap<>();
    for (Observation via : named.answers()) {
      ServerStatus status = via.status();
      InetSocketAddress address = Objects.requireNonNull(addresses.get(via.source()));
      for (ServerStatus.Peer peer :
          status == null ? List.<ServerStatus.Peer>of() : status.peers()) {
        if (peer.linkUp() && !named.hasAnswerOf(peer.serverId())) {
          relayed.computeIfAbsent(
              peer.serverId(),
              id ->
                  Map.entry(
                      "via " + via.source(),
                      builder.spi().statusAsync(address, OptionalInt.of(id))));
        }
      }
    }
    boolean complete = true;
    for (Map.Entry<String, CompletableFuture<ServerStatus>> request : relayed.values()) {
      Observation answer = await(request.getKey(), request.getValue());
      if (answer.status() == null) {
        complete = false;
      } else {
        answers.add(answer);
      }
    }
    return new Survey(answers, complete);
  }

  private static Observation await(String server, CompletableFuture<ServerStatus> request)
      throws InterruptedException {
    try {
      return Observation.of(server, request.get(), null);
    } catch (ExecutionException e) {
      Throwable failure = e.getCause() == null ? e : e.getCause();
      String cause =
          String.valueOf(failure.getMessage()).replaceFirst("^no status from \\S+: ", "");
      return Observation.failed(server, cause);
    }
  }

  private boolean hasAnswerOf(int serverId) {
    return statuses().stream().anyMatch(status -> status.serverId() == serverId);
  }

  /**
   * Returns the servers behind a name. A headless service of Kubernetes has one address for each.
   * IPv4 and IPv6 addresses belong to the same servers, so only addresses like the first one count.
   */
  static Map<String, InetSocketAddress> addressesOf(String server) {
    ServerAddress name = ServerAddress.parse(server);
    Map<String, InetSocketAddress> alike = new LinkedHashMap<>();
    try {
      InetAddress[] found = InetAddress.getAllByName(name.host());
      for (InetAddress address : found) {
        if (address.getClass() == found[0].getClass()) {
          // The address keeps the name, which the certificate must contain.
          alike.put(
              new ServerAddress(address.getHostAddress(), name.port()).toString(),
              new InetSocketAddress(address, name.port()));
        }
      }
    } catch (UnknownHostException e) {
      // The request fails with the reason.
    }
    return alike.size() > 1
        ? alike
        : Map.of(server, InetSocketAddress.createUnresolved(name.host(), name.port()));
  }

  public List<ServerStatus> statuses() {
    return answers.stream().map(Observation::status).filter(Objects::nonNull).toList();
  }

  /** Returns one line for each problem. */
  List<String> alarms() {
    return HealthRules.findings(answers).stream()
        .filter(finding -> finding.isAtLeast(HealthFinding.Severity.PROBLEM))
        .map(
            finding ->
                finding.kind() == HealthFinding.Kind.LEADER_UNSEEN
                    ? finding.text() + "; add it to --connect"
                    : finding.text())
        .toList();
  }
}
