package io.quorate.server.cli.server;

import io.quorate.data.Identity;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.TerminatingFaultHandler;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.Need;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.http.HttpApi;
import io.quorate.server.kubernetes.KubernetesApi;
import io.quorate.server.kubernetes.StatefulSet;
import io.quorate.server.kubernetes.StatefulSetReconciler;
import io.quorate.server.node.RemovedException;
import io.quorate.server.security.Security;
import io.quorate.server.threads.Worker;
import io.quorate.server.zookeeper.config.ZooCfg;
import io.quorate.server.zookeeper.migration.ZooKeeperVolume;
import io.quorate.server.zookeeper.standby.Standby;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate server}. */
@Command(
    name = "server",
    header = "Run one server",
    footer = {
      "quorate server --config /etc/quorate/quorate.conf",
      "quorate server --zoo-cfg zoo.cfg"
    },
    description = {
      "Runs a server until SIGTERM or Ctrl-C.",
      "Variables such as QUORATE_CLIENT_PORT replace the settings of the file, or the whole file.",
      "Exit codes: 0 after SIGTERM, Ctrl-C or its removal from the ensemble, 69 if a port or the"
          + " data directory cannot be used,",
      "70 if the server stopped itself, 78 if the configuration is invalid."
    })
@Traits(group = Traits.Group.SERVERS, connects = false, logs = true)
public final class ServerCommand implements Callable<Integer> {
  /** How long the first line of output waits for the role of the server. */
  private static final Duration ROLE_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration ROLE_POLL = Duration.ofMillis(20);

  private static final Duration ZOOKEEPER_CHECK_INTERVAL = Duration.ofSeconds(1);

  /** The memory of a server outside its heap, from docs/operations/sizing.md. */
  private static final long OUTSIDE_HEAP_BYTES = 150 << 20;

  private final CliContext context;
  private final ServerOutput output;

  @ArgGroup private @Nullable ServerSource source;

  @Option(
      names = "--stateful-set",
      paramLabel = "SERVER",
      description =
          "Make the pods of a Kubernetes StatefulSet the members, and follow its number of"
              + " replicas. SERVER is pod 0 as ID@NAME-0.DOMAIN:PORT. The Helm chart uses this.")
  private @Nullable String firstPod;

  @Option(
      names = "--check-config",
      description = "Only check the configuration and print all settings.")
  private boolean checkConfig;

  /** Used by {@code quorate ensemble}, whose servers stop with their parent. */
  @Option(names = "--until-input-ends", hidden = true)
  private boolean untilInputEnds;

  public ServerCommand(QuorateCommand quorate) {
    this.context = quorate.context();
    output = new ServerOutput(context);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ServerSource from = Objects.requireNonNullElseGet(source, ServerSource::new);
    StatefulSet pods = firstPod == null ? null : new StatefulSet(PeerAddress.parse(firstPod));
    ServerSource.Found found = from.read(context.environment(), settingsOf(pods), output::warning);

    context
        .environment()
        .unused()
        .forEach(name -> output.warning(name + " is not a setting, and has no effect"));
    ServerConfig settings = found.config();
    if (!settings.dns().isOn() && !settings.dns().services().isEmpty()) {
      output.warning("dns.services has no effect, because dns.port is off");
    }
    if (checkConfig) {
      checkFiles(settings);
      context.out().print(settings.toText());
      return ExitCodes.OK;
    }
    StatefulSetReconciler reconciler = null;
    if (pods != null) {
      reconciler =
          new StatefulSetReconciler(pods, new KubernetesApi(context.environment(), pods.name()));
      settings = reconciler.configure(settings);
    }
    warnAboutHeap();
    if (untilInputEnds) {
      stopWhenInputEnds();
    }
    context.stop().arm();
    found.noteDataDir(output::warning);
    StandbyHost host = new StandbyHost(context, from);
    ServerConfig ready = standBy(settings, found, host);
    while (ready == null && !context.stop().isRequested()) {
      output.info("ZooKeeper's members have changed, so the standby begins again");
      found = from.read(context.environment(), Map.of(), output::warning);
      ready = standBy(found.config(), found, host);
    }
    if (ready != null) {
      run(ready, found, host, reconciler);
    }
    return ExitCodes.OK;
  }

  /** Returns the result of {@link Standby#await}. */
  private static @Nullable ServerConfig standBy(
      ServerConfig settings, ServerSource.Found found, StandbyHost host)
      throws IOException, InterruptedException {
    ZooKeeperVolume volume = found.zooKeeper();
    try {
      return volume == null ? settings : Standby.await(settings, volume, found.cfg(), host);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCodes.CONFIG, String.valueOf(e.getMessage()));
    }
  }

  /** Returns the settings of this pod. Its list of servers ends with itself for now. */
  private Map<String, String> settingsOf(@Nullable StatefulSet pods) {
    if (pods == null) {
      return Map.of();
    }
    int ordinal = pods.ordinalOf(context.environment().hostName());
    return Map.of(
        "ensemble.servers", PeerAddress.print(pods.servers(ordinal + 1)),
        "peer.port", String.valueOf(pods.first().address().port()));
  }

  private void run(
      ServerConfig settings,
      ServerSource.Found found,
      StandbyHost host,
      @Nullable StatefulSetReconciler reconciler)
      throws IOException, InterruptedException {
    Runnable fence =
        found.zooKeeper() != null && found.members().isEnsemble()
            ? Standby.keepFenced(found.zooKeeper(), host)
            : () -> {};
    fence.run();
    // If a zoo.cfg does not mention the admin port, another server may use it.
    ZooCfg.Translated cfg = found.cfg();
    try (QuorateServer server = start(settings, cfg == null || cfg.namesAdminPort());
        Worker members = new Worker("quorate-" + settings.serverId() + "-members")) {
      ProcessMeters.bindTo(server.options().meters());
      if (cfg != null) {
        Files.write(found.startMark(), new byte[0]);
      }
      Supplier<ServerStatus> status =
          () -> server.status().toServerStatus(server.options().clock());
      if (cfg != null && cfg.dynamicFile() != null) {
        cfg.dynamicFile().follow(members, read -> server.post(node -> read.accept(node.view())));
      }
      if (found.zooKeeper() != null && settings.ensemble().needsImport()) {
        members.every(
            ZOOKEEPER_CHECK_INTERVAL,
            Standby.watch(
                found.zooKeeper(), settings.dataDir(), cause -> stopped("the takeover", cause)));
      }
      members.every(ZOOKEEPER_CHECK_INTERVAL, fence);
      members.every(ZOOKEEPER_CHECK_INTERVAL, () -> restoreNote(found));
      if (reconciler != null) {
        Identity admin = StatefulSetReconciler.adminOf(settings);
        members.every(
            StatefulSetReconciler.INTERVAL,
            () -> {
              if (!context.stop().isRequested()) {
                reconciler.restartIfOutdated(
                    status.get().clusterId(), settings, context.stop()::request);
              }
              reconciler.adjust(status.get(), () -> HttpApi.of(server).localClient(admin));
            });
      }
      boolean stopped = awaitRole(server);
      output.info(startLine(server, settings));
      if (!stopped) {
        context.stop().await();
      }
      if (reconciler != null) {
        reconciler.awaitRemoval(status, context.stop()::extend);
      }
      output.info("server " + server.id() + " closes");
      server.closeGracefully();
    }
  }

  /** An operator may delete the note together with the files of ZooKeeper. */
  private static void restoreNote(ServerSource.Found found) {
    try {
      found.noteDataDir(warning -> {});
    } catch (ConfigException e) {
      // The next call tries again, and each start reports a lasting failure.
    }
  }

  /** Reads the certificates and the users. */
  private static void checkFiles(ServerConfig settings) {
    try {
      new Security(settings).close();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCodes.CONFIG, String.valueOf(e.getMessage()));
    }
  }

  private void warnAboutHeap() {
    long heap = Runtime.getRuntime().maxMemory();
    long memory = ProcessMeters.memoryBytes();
    if (heap + OUTSIDE_HEAP_BYTES > memory) {
      output.warning(
          "The heap of %d MiB and %d MiB beside it do not fit into the memory of %d MiB, so the system may kill this server. Raise the limit, or lower -Xmx"
              .formatted(heap >> 20, OUTSIDE_HEAP_BYTES >> 20, memory >> 20));
    }
  }

  private QuorateServer start(ServerConfig settings, boolean needsAdminPort) {
    try {
      return QuorateServer.start(
          settings,
          ServerOptions.of(this::stopped, ProcessMeters.registry())
              .withNeedOfAdminPort(needsAdminPort));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCodes.CONFIG, String.valueOf(e.getMessage()));
    }
  }

  /** A removal is no failure, so it must not make a supervisor restart the server. */
  private void stopped(String where, Throwable cause) {
    if (cause instanceof RemovedException) {
      output.info(String.valueOf(cause.getMessage()));
      context.stop().request();
    } else {
      new TerminatingFaultHandler().fatal(where, cause);
    }
  }

  /** Waits a moment for a role. Returns whether the process was asked to end meanwhile. */
  private boolean awaitRole(QuorateServer server) throws InterruptedException {
    long end = System.nanoTime() + ROLE_TIMEOUT.toNanos();
    while (!server.serves() && System.nanoTime() - end < 0) {
      if (context.stop().await(ROLE_POLL)) {
        return true;
      }
    }
    return context.stop().isRequested();
  }

  private static String startLine(QuorateServer server, ServerConfig settings) {
    InetSocketAddress admin = server.adminAddress();
    InetSocketAddress dns = server.dnsAddress();
    return "server %d of %d (%s): clients %s, peers %s, admin %s, data %s%s"
        .formatted(
            server.id(),
            settings.ensemble().servers().size(),
            server.role(),
            text(server.clientAddress()),
            text(server.peerAddress()),
            admin == null
                ? "off"
                : (settings.tls().adminMode() == Need.OFF ? "http://" : "https://") + text(admin),
            settings.dataDir(),
            dns == null ? "" : ", DNS " + text(dns));
  }

  private static HostPort text(InetSocketAddress address) {
    return new HostPort(address.getAddress().getHostAddress(), address.getPort());
  }

  private void stopWhenInputEnds() {
    Thread thread =
        new Thread(
            () -> {
              try {
                context.in().transferTo(OutputStream.nullOutputStream());
              } catch (IOException e) {
                context.err().println("quorate server: input: " + e.getMessage());
              }
              context.stop().request();
            },
            "input-watch");
    thread.setDaemon(true);
    thread.start();
  }
}
