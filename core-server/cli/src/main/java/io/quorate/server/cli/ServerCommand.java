package io.quorate.server.cli;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.TerminatingFaultHandler;
import io.quorate.server.config.ConfigParser;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.Need;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.console.Console;
import io.quorate.server.node.RemovedException;
import io.quorate.server.security.Security;
import io.quorate.server.storage.file.Owners;
import io.quorate.server.storage.file.RealDisk;
import io.quorate.server.threads.Worker;
import io.quorate.server.zookeeper.ZooKeeperProtocol;
import io.quorate.server.zookeeper.config.DynamicConfigFile;
import io.quorate.server.zookeeper.config.ZooCfg;
import io.quorate.server.zookeeper.migration.ZooKeeperData;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate server}. */
@Command(
    name = "server",
    description = {
      "Runs a server until SIGTERM or Ctrl-C.",
      "Exit codes: 0 after SIGTERM, Ctrl-C or its removal from the ensemble, 69 if a port or the"
          + " data directory cannot be used,",
      "70 if the server stopped itself, 78 if the configuration is invalid."
    })
final class ServerCommand implements Callable<Integer> {
  /** How long the first line of output waits for the role of the server. */
  private static final Duration ROLE_PATIENCE = Duration.ofSeconds(1);

  private static final Duration ROLE_POLL = Duration.ofMillis(20);

  private final CliContext context;

  @ArgGroup(multiplicity = "1")
  private final Source source = new Source();

  /** The configuration file, in one of two formats. */
  static final class Source {
    @Option(
        names = "--config",
        paramLabel = "FILE",
        description = "Configuration file; see docs/operations/configuration.md.")
    private @Nullable Path config;

    @Option(
        names = "--zoo-cfg",
        paramLabel = "FILE",
        description = {
          "Configuration file of a ZooKeeper server that this one replaces. Settings without"
              + " effect are reported. See docs/operations/migrate-from-zookeeper.md."
        })
    private @Nullable Path zooCfg;
  }

  @Option(
      names = "--check-config",
      description = "Only check the configuration and print all settings.")
  private boolean checkConfig;

  /** Used by {@code quorate ensemble}, whose servers stop with their parent. */
  @Option(names = "--until-input-ends", hidden = true)
  private boolean untilInputEnds;

  /** False if a zoo.cfg does not mention the port, which another server may use. */
  private boolean needsAdminPort = true;

  private @Nullable DynamicConfigFile dynamicFile;

  ServerCommand(CliContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ServerConfig settings = settings();
    if (checkConfig) {
      checkFiles(settings);
      context.out().print(settings.toText());
      return ExitCodes.OK;
    }
    if (untilInputEnds) {
      stopWhenInputEnds();
    }
    context.stop().arm();
    try (QuorateServer server = start(settings);
        Worker files = new Worker("quorate-" + settings.serverId() + "-dynamic-config")) {
      if (dynamicFile != null) {
        dynamicFile.follow(files, look -> server.post(node -> look.accept(node.view())));
      }
      Console.attachTo(server);
      boolean stopped = awaitRole(server);
      context.out().println(startLine(server, settings));
      if (!stopped) {
        context.stop().await();
      }
      context.out().println("server " + server.id() + " closes");
      server.closeGracefully();
    }
    return ExitCodes.OK;
  }

  /** Reads the certificates and the users. */
  private static void checkFiles(ServerConfig settings) {
    try {
      new Security(settings).close();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCodes.CONFIG, String.valueOf(e.getMessage()));
    }
  }

  private ServerConfig settings() throws IOException {
    if (source.zooCfg == null) {
      return ConfigParser.read(Objects.requireNonNull(source.config));
    }
    ZooCfg.Translated translated = ZooCfg.read(source.zooCfg, Owners::of);
    translated.notes().forEach(context.err()::println);
    dynamicFile = translated.dynamicFile();
    needsAdminPort = translated.namesAdminPort();
    if (!checkConfig && translated.founds()) {
      requireImport(translated);
    }
    return translated.config();
  }

  /** Refuses to found an empty ensemble beside data of ZooKeeper. */
  private static void requireImport(ZooCfg.Translated translated) throws IOException {
    Path target = translated.config().dataDir();
    Path data = translated.zooKeeperData();
    Path log = translated.zooKeeperLog();
    boolean exists = ZooKeeperData.isIn(data) || (log != null && ZooKeeperData.isIn(log));
    if (exists && !RealDisk.isInitialized(target)) {
      throw new CommandFailure(
          ExitCodes.UNAVAILABLE,
          """
          %s contains data of ZooKeeper that is not in %s yet. To import it:
            quorate import --zookeeper-data %s%s --data-dir %s
          To begin without it, or to get the data of the other servers, move %s away\
          """
              .formatted(
                  data,
                  target,
                  data,
                  log == null ? "" : " --zookeeper-log " + log,
                  target,
                  data.resolve("version-2")));
    }
  }

  /** Returns a registry with the meters of the JVM, to which the server adds its own. */
  private static PrometheusMeterRegistry meters() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    Gauge.builder("process.resident.memory", ServerCommand::residentBytes)
        .description("Memory of this process that is not swapped out; NaN except on Linux.")
        .baseUnit("bytes")
        .register(registry);
    JvmGcMetrics garbage = new JvmGcMetrics(); // listens until the process ends
    garbage.bindTo(registry);
    return registry;
  }

  private static double residentBytes() {
    try (Stream<String> lines =
        Files.lines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1)) {
      return lines
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToDouble(line -> 1024.0 * Long.parseLong(line.replaceAll("\\D", "")))
          .findFirst()
          .orElse(Double.NaN);
    } catch (IOException | UncheckedIOException e) {
      return Double.NaN;
    }
  }

  private QuorateServer start(ServerConfig settings) {
    try {
      return QuorateServer.start(
          settings,
          ServerOptions.of(ZooKeeperProtocol::new, this::stopped, meters())
              .withNeedOfAdminPort(needsAdminPort));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCodes.CONFIG, String.valueOf(e.getMessage()));
    }
  }

  /** A removal is no failure, so it must not make a supervisor restart the server. */
  private void stopped(String where, Throwable cause) {
    if (cause instanceof RemovedException) {
      context.out().println(cause.getMessage());
      context.stop().request();
    } else {
      new TerminatingFaultHandler().fatal(where, cause);
    }
  }

  /** Waits a moment for a role. Returns whether the process was asked to end meanwhile. */
  private boolean awaitRole(QuorateServer server) throws InterruptedException {
    long end = System.nanoTime() + ROLE_PATIENCE.toNanos();
    while (!server.serves() && System.nanoTime() - end < 0) {
      if (context.stop().await(ROLE_POLL)) {
        return true;
      }
    }
    return context.stop().isRequested();
  }

  private static String startLine(QuorateServer server, ServerConfig settings) {
    InetSocketAddress admin = server.adminAddress();
    return "server %d of %d (%s): clients %s, peers %s, admin %s, data %s"
        .formatted(
            server.id(),
            settings.ensemble().servers().size(),
            server.role(),
            text(server.clientAddress()),
            text(server.peerAddress()),
            admin == null
                ? "off"
                : (settings.tls().adminMode() == Need.OFF ? "http://" : "https://") + text(admin),
            settings.dataDir());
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
