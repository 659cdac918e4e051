package io.quorate.server.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.QuorateException;
import io.quorate.data.Identity;
import io.quorate.data.internal.ServerStatus;
import io.quorate.protocol.LogLimit;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigProblem;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.status.HealthRules;
import io.quorate.server.storage.DirectoryOwner;
import io.quorate.server.storage.file.Owners;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the members equal to the pods of a StatefulSet. The leader writes the wanted members, and a
 * surplus pod runs until it is removed. Zero replicas stop the ensemble and change nothing. See ADR
 * 0035.
 */
public final class StatefulSetReconciler {
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  /** The grace period of the chart's pods is a minute longer. */
  private static final Duration REMOVAL_WAIT_MAX = Duration.ofMinutes(4);

  /** The role of the chart allows to read the claims of so many pods. */
  private static final int CLAIMS = 9;

  private static final Logger LOG = LoggerFactory.getLogger(StatefulSetReconciler.class);

  private final StatefulSet pods;
  private final Replicas replicas;
  private final LogLimit warnings = new LogLimit(1, TimeUnit.MINUTES.toNanos(1));

  private volatile int wantedAtStart;
  private volatile int volumesAtStart;

  /**
   * The numbers of pods.
   *
   * @param existing includes pods that are ending, and may still be members
   */
  public record Scale(int wanted, int existing) {
    int all() {
      return Math.max(wanted, existing);
    }
  }

  /** Asks Kubernetes. */
  public interface Replicas {
    public Scale get() throws IOException;

    /** Returns whether a volume is bound to the claim of this pod, even if the pod is gone. */
    public boolean hasVolume(int ordinal) throws IOException;
  }

  public StatefulSetReconciler(StatefulSet pods, Replicas replicas) {
    this.pods = pods;
    this.replicas = replicas;
  }

  /**
   * Returns the configuration with all pods as its servers. Without an answer from Kubernetes, a
   * server with data uses the members that it knows. An empty server waits, because it could found
   * a second ensemble with a list that is too short.
   *
   * <p>An empty server also lists the stopped pods that still have a volume. It therefore founds an
   * ensemble only after each of them has reported that it is empty too.
   */
  public ServerConfig configure(ServerConfig config) throws InterruptedException {
    DirectoryOwner owner = Owners.of(config.dataDir());
    while (true) {
      try {
        Scale scale = replicas.get();
        wantedAtStart = scale.wanted();
        volumesAtStart = owner == null ? podsUpToLastVolume(scale) : 0;
        if (volumesAtStart > 0) {
          LOG.warn(
              "This server is empty, and the volume of the stopped pod {}-{} may have data. No new"
                  + " ensemble is founded without that pod. If no ensemble runs, scale to {}"
                  + " replicas, or delete the claims of the stopped pods to give up their data",
              pods.name(),
              volumesAtStart - 1,
              volumesAtStart);
        }
        return withPods(config, Math.max(scale.all(), volumesAtStart));
      } catch (IOException e) {
        warn(
            "The number of replicas is unknown"
                + (owner == null ? ", so this new server waits" : ""),
            e);
        if (owner != null) {
          return withPods(config, podsIn(owner));
        }
        TimeUnit.NANOSECONDS.sleep(INTERVAL.toNanos());
      }
    }
  }

  /** Counts the pods up to the last unwanted one that has a volume; 0 without such a pod. */
  private int podsUpToLastVolume(Scale scale) throws IOException {
    for (int count = CLAIMS; count > scale.wanted(); count--) {
      if (replicas.hasVolume(count - 1)) {
        return count;
      }
    }
    return 0;
  }

  private int podsIn(DirectoryOwner owner) {
    return owner.membership().members().stream()
        .filter(member -> member.id() >= pods.first().id() && member.host().equals(hostOf(member)))
        .mapToInt(member -> member.id() - pods.first().id() + 1)
        .max()
        .orElse(0);
  }

  private String hostOf(EnsembleMember member) {
    return pods.server(member.id() - pods.first().id()).address().host();
  }

  private ServerConfig withPods(ServerConfig config, int count) {
    int upToThisOne = config.serverId() - pods.first().id() + 1;
    return config.with(
        "ensemble.servers",
        pods.servers(Math.max(count, upToThisOne)),
        "ensemble.wait.when.removed",
        true);
  }

  /**
   * Changes the members if this server leads and they differ from the pods.
   *
   * @param admin connects with the permission to change the members
   */
  public void adjust(ServerStatus status, Supplier<QuorateClientBuilder> admin) {
    if (!HealthRules.leads(status)) {
      return;
    }
    try {
      List<PeerAddress> wanted = pods.servers(replicas.get().wanted());
      List<PeerAddress> present =
          status.members().stream().map(PeerAddress::parse).filter(pods::contains).toList();
      if (!wanted.isEmpty() && !wanted.equals(present)) {
        try (QuorateClient client = admin.get().clientName("quorate-replicas").build()) {
          write(client, wanted);
        }
      }
    } catch (IOException | QuorateException | IllegalArgumentException e) {
      warn("The members cannot follow the number of replicas", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the server closes
    }
  }

  /**
   * Ends a server that waits to found an ensemble with pods that will not come. Kubernetes starts
   * it again, with the new list.
   *
   * @param clusterId of this server; 0 if it belongs to no ensemble yet
   */
  public void restartIfOutdated(long clusterId, ServerConfig config, Runnable stop) {
    if (clusterId != 0) {
      return;
    }
    try {
      Scale scale = replicas.get();
      int volumes = podsUpToLastVolume(scale);
      int count = Math.max(scale.all(), volumes);
      // Pods that merely disappear are no reason. They may have had the data of an ensemble.
      if ((scale.wanted() != wantedAtStart || volumes != volumesAtStart)
          && !withPods(config, count).ensemble().servers().equals(config.ensemble().servers())) {
        LOG.info(
            "Restarting, because the StatefulSet {} now has {} pods or volumes",
            pods.name(),
            count);
        stop.run();
      }
    } catch (IOException e) {
      warn("The number of replicas is unknown", e);
    }
  }

  /** Returns the identity with which this server changes the members. */
  public static Identity adminOf(ServerConfig config) {
    return config.auth().admins().stream()
        .filter(admin -> !config.auth().lacksIdentity(List.of(admin)))
        .findFirst()
        .orElseThrow(
            () ->
                new ConfigException(
                    List.of(
                        new ConfigProblem(
                            "--stateful-set",
                            0,
                            "auth.admins",
                            "an identity of auth.required.schemes, which changes the members",
                            "none"))));
  }

  private void write(QuorateClient client, List<PeerAddress> wanted) throws InterruptedException {
    client.sync();
    byte[] text = Objects.requireNonNull(client.get(ServerList.PATH).data());
    ServerList before = ServerList.parse(new String(text, UTF_8));
    Stream<ServerLine> others =
        before.servers().stream().filter(line -> !pods.contains(line.peer()));
    Stream<ServerLine> ofPods = wanted.stream().map(peer -> new ServerLine(peer, 0, null));
    ServerList after = new ServerList(Stream.concat(others, ofPods).toList(), before.version());
    if (!after.equals(before)) {
      client.set(ServerList.PATH, after.requireValid().toBytes());
      LOG.info(
          "Changing the members, because the StatefulSet {} has {} replicas; members={}",
          pods.name(),
          wanted.size(),
          after.peers());
    }
  }

  /** Delays the end of a pod that will not return until the majority no longer depends on it. */
  public void awaitRemoval(Supplier<ServerStatus> status, Consumer<Duration> delayExit)
      throws InterruptedException {
    long begin = System.nanoTime();
    int id = status.get().serverId();
    boolean announced = false;
    while (isMember(status.get())) {
      delayExit.accept(INTERVAL.plus(INTERVAL));
      if (!isSurplus(id, announced)) {
        return;
      }
      if (System.nanoTime() - begin > REMOVAL_WAIT_MAX.toNanos()) {
        LOG.error(
            "Stopping although this server is still a member. If the ensemble has no quorum now,"
                + " restore the number of replicas; server={}",
            id);
        return;
      }
      if (!announced) {
        announced = true;
        LOG.info(
            "Waiting for the removal from the ensemble, because the StatefulSet shrinks; server={}",
            id);
      }
      TimeUnit.NANOSECONDS.sleep(INTERVAL.toNanos() / 2);
    }
  }

  private static boolean isMember(ServerStatus status) {
    return status.clusterId() != 0
        && status.members().stream().anyMatch(member -> member.startsWith(status.serverId() + "@"));
  }

  private boolean isSurplus(int id, boolean otherwise) {
    try {
      int count = replicas.get().wanted();
      return count > 0 && id - pods.first().id() >= count;
    } catch (IOException e) {
      return otherwise;
    }
  }

  private void warn(String what, Exception cause) {
    if (warnings.permits(System.nanoTime())) {
      LOG.warn("{}: {}", what, Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
    }
  }
}
