package io.quorate.server.zookeeper.config;

import io.quorate.server.base.Invariant;
import io.quorate.server.config.ClientConfig;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigKey;
import io.quorate.server.config.ConfigParser;
import io.quorate.server.config.ConfigProblem;
import io.quorate.server.config.Environment;
import io.quorate.server.config.FourLetterWord;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.Need;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.Settings;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates a configuration file of ZooKeeper. Each of its settings becomes a setting of Quorate,
 * or is listed as unused.
 *
 * <p>The file can also contain the settings of Quorate as {@code quorate.NAME}, which ZooKeeper
 * ignores. An instance translates one file.
 */
public final class ZooCfg {
  static final String OURS = "quorate.";
  private static final String PROPERTY = "zookeeper.";
  private static final String TIMES_TO_LIVE = "extendedTypesEnabled";
  private static final String READ_ONLY_MODE = "readonlymode.enabled";

  private static final String CHECK_INTERVAL = "znode.container.checkIntervalMs";
  private static final String UNUSED_INTERVAL = "znode.container.maxNeverUsedIntervalMs";

  /** System properties of ZooKeeper without its prefix. {@code bin/quorate} has the same list. */
  private static final Set<String> WITHOUT_PREFIX =
      Set.of(
          READ_ONLY_MODE,
          CHECK_INTERVAL,
          UNUSED_INTERVAL,
          "znode.container.maxPerMinute",
          "jute.maxbuffer",
          "leader.nodelay",
          "follower.nodelay",
          ZooCfgSecurity.JAAS_FILE);

  static final String ALL_ADDRESSES = "0.0.0.0";
  private static final ServerConfig DEFAULTS = ServerConfig.defaults();

  /** The maximum of {@code sweep.containers.unused}. */
  private static final Duration FOR_EVER = Duration.ofDays(10_000);

  private static final int STANDBY_PORT_OFFSET = 10_000;
  private static final int TICK_MILLIS = 3_000;
  private static final int SESSION_TICKS_MIN = 2;
  private static final int SESSION_TICKS_MAX = 20;

  static final String LOOPBACK = "127.0.0.1";

  private final ZooCfgFile cfg;
  private final Environment environment;

  /** The id if there is no file {@code myid}; can be empty. */
  private final String idWithoutFile;

  private final TreeMap<String, String> properties = new TreeMap<>();
  private final Set<String> propertyNames;
  private final TreeSet<String> used = new TreeSet<>();

  /** The translated settings, by their names in Quorate. */
  private final Map<String, ConfigParser.Given> given = new LinkedHashMap<>();

  private final List<ConfigProblem> problems = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  private ZooCfg(
      ZooCfgFile cfg,
      Map<String, String> properties,
      Environment environment,
      String idWithoutFile) {
    this.cfg = cfg;
    this.environment = environment;
    this.idWithoutFile = idWithoutFile;
    propertyNames = properties.keySet();
    properties.forEach(
        (name, value) -> keyOf(name).ifPresent(key -> this.properties.put(key, value.strip())));
  }

  /** Returns the setting for a system property, if the property is one of ZooKeeper. */
  private static Optional<String> keyOf(String property) {
    return property.startsWith(PROPERTY)
        ? Optional.of(property.substring(PROPERTY.length()))
        : Optional.of(property).filter(WITHOUT_PREFIX::contains);
  }

  /**
   * The translated configuration.
   *
   * @param notes one line for each setting that has no effect or a different one
   * @param zooKeeperData the data directory of ZooKeeper
   * @param zooKeeperLog its log directory; null if it is the same
   * @param namesAdminPort whether the file sets the admin port
   * @param dynamicFile null unless the server has to rewrite one
   * @param allowsTimesToLive whether ZooKeeper would support znodes with a time to live
   * @param standbyPortOffset the standbys talk to each other at their peer ports plus this number
   */
  public record Translated(
      ServerConfig config,
      List<String> notes,
      Path zooKeeperData,
      @Nullable Path zooKeeperLog,
      ZooKeeperMembers members,
      boolean namesAdminPort,
      @Nullable DynamicConfigFile dynamicFile,
      boolean allowsTimesToLive,
      StartOptions options,
      int standbyPortOffset) {
    public Translated {
      notes = List.copyOf(notes);
    }
  }

  /**
   * Reads a file and the system properties.
   *
   * @throws ConfigException with all problems, if the configuration is invalid
   */
  public static Translated read(Path file, Environment environment) {
    return read(file, systemProperties(), environment);
  }

  static Translated read(Path file, Map<String, String> properties, Environment environment) {
    return new ZooCfg(fileAt(file), properties, environment, "").translate(file);
  }

  /** Reads the {@code zoo.cfg} of a container. Errors are those of {@link #read}. */
  public static Translated read(ZooImage image) {
    return read(image, fileAt(image.file()));
  }

  /**
   * Reads the variables of a container without a {@code zoo.cfg}.
   *
   * @param data ZooKeeper's {@code dataDir}
   * @param log ZooKeeper's {@code dataLogDir}
   * @param ourData the default of {@code data.dir}
   */
  public static Translated read(ZooImage image, Path data, Path log, Path ourData) {
    return read(image, image.variablesAsFile(data, log, ourData));
  }

  private static Translated read(ZooImage image, ZooCfgFile cfg) {
    ZooCfg translation = new ZooCfg(cfg, systemProperties(), image.environment(), image.id());
    image.checkVariables(translation.problems, translation.notes);
    return translation.translate(image.file());
  }

  /** Returns the {@code dataDir} of a file, whatever else it says. */
  public static Path dataDirIn(Path file) {
    return withValidPaths(file, () -> Path.of(fileAt(file).values().getOrDefault("dataDir", "")));
  }

  private static <T> T withValidPaths(Path file, Supplier<T> reader) {
    try {
      return reader.get();
    } catch (InvalidPathException e) {
      throw ConfigException.ofFile(
          file, "paths that this system can open", String.valueOf(e.getMessage()));
    }
  }

  private static Map<String, String> systemProperties() {
    Properties all = System.getProperties();
    return all.stringPropertyNames().stream()
        .collect(Collectors.toMap(name -> name, all::getProperty));
  }

  private static ZooCfgFile fileAt(Path file) {
    try {
      return ZooCfgFile.read(file);
    } catch (NoSuchFileException e) {
      throw ConfigException.ofFile(file, "a zoo.cfg", "none of that name");
    } catch (IOException e) {
      throw ConfigException.ofFile(file, "a zoo.cfg", String.valueOf(e.getMessage()));
    }
  }

  /**
   * @param file need not exist
   */
  private Translated translate(Path file) {
    return withValidPaths(file, () -> translateSettings(file));
  }

  private Translated translateSettings(Path file) {
    Path dataDir = directory("dataDir");
    Path dataLogDir = cfg.get("dataLogDir") == null ? null : directory("dataLogDir");
    if (cfg.lineOf("dataLogDir") > 0) { // the image sets one for all its users
      used.remove("dataLogDir");
    }
    give("data.dir", dataDir.resolve("quorate").toString(), "dataDir");
    ZooCfgServers servers = new ZooCfgServers(this, cfg, environment.hostName());
    servers.readId(dataDir, idWithoutFile);
    readClientPlace(servers.readPlaces());
    readTimes();
    readTheRest();
    servers.giveClientAddresses();
    new ZooCfgSecurity(this).translate();
    String port = given("client.port"); // before Quorate's own settings can replace it
    String host = given("client.bind");
    boolean areCopied = "yes".equals(take(StartOptions.COPIED));
    int portOffset = (int) number(OURS + "standby.port.offset", STANDBY_PORT_OFFSET);
    readOurs();
    ZooCfgSecurity.refuseMissingProtections(this, authenticatesPeers());
    servers.giveSecret();
    ServerConfig config =
        ConfigParser.of(cfg.file(), List.copyOf(given.values()), problems, environment);
    noteUnused();
    List<HostPort> addresses = new ArrayList<>(servers.electionAddresses());
    if (port != null && host != null) {
      addresses.add(new HostPort(host, HostPort.parsePort(port)));
    }
    return new Translated(
        config,
        notes,
        dataDir,
        dataLogDir,
        new ZooKeeperMembers(addresses, servers.quorumLines()),
        take("admin.serverPort") != null
            || cfg.get(OURS + "admin.port") != null
            || !environment.get(Environment.variableFor("admin.port")).isEmpty(),
        servers.dynamicFile(config),
        Boolean.parseBoolean(
            cfg.values().getOrDefault(TIMES_TO_LIVE, properties.get(TIMES_TO_LIVE))),
        new StartOptions(file, dataDir.resolve("quorate-options"), areCopied, this::isMissing),
        portOffset);
  }

  /**
   * Whether a system property of ZooKeeper has no value here. Those for its logging and JMX need
   * none.
   */
  private boolean isMissing(String property) {
    if (property.equals("java.security.krb5.conf") || property.equals("java.security.properties")) {
      return !propertyNames.contains(property); // the JVM reads these, so zoo.cfg cannot set them
    }
    return keyOf(property)
        .filter(key -> !ZooCfgUnused.isForLogging(key) && !key.startsWith("jmx."))
        .filter(key -> !key.equals("skipACL") || given("zookeeper.skip.acl") == null)
        .filter(key -> !names().contains(key))
        .isPresent();
  }

  private boolean authenticatesPeers() {
    return Need.REQUIRED.toString().equals(given("peer.tls"))
        || Stream.of("peer.secret", "peer.secret.file")
            .anyMatch(
                name ->
                    given(name) != null
                        || !environment.get(Environment.variableFor(name)).isEmpty());
  }

  // --- finding and giving ------------------------------------------------------------------------

  /** Returns a value from the file, or from the system properties. */
  @Nullable String take(String key) {
    used.add(key);
    String value = cfg.get(key) == null ? cfg.get(PROPERTY + key) : cfg.get(key);
    return value == null ? properties.get(key) : value;
  }

  /** Keeps a setting out of the list of unused ones. */
  void markUsed(String key) {
    used.add(key);
  }

  /** Sets a setting of Quorate, and replaces an earlier value. */
  void give(String setting, String text, String writtenAs) {
    given.put(setting, new ConfigParser.Given(setting, text, cfg.lineOf(writtenAs), writtenAs));
  }

  void map(String name, String setting, UnaryOperator<String> conversion) {
    String value = take(name);
    if (value != null) {
      give(setting, conversion.apply(value), name);
    }
  }

  boolean isTrue(String name) {
    return "true".equalsIgnoreCase(take(name));
  }

  void mapSwitch(String name, String setting) {
    map(name, setting, value -> isTrue(name) ? "on" : "off");
  }

  private void mapNumber(String name, String setting, String unit, LongUnaryOperator conversion) {
    if (take(name) != null) {
      giveNumber(setting, conversion.applyAsLong(number(name, 0)), unit, name);
    }
  }

  /** Sets a number, and returns it. A number outside the range is replaced by the nearest one. */
  private long giveNumber(String setting, long number, String unit, String writtenAs) {
    ConfigKey key = Invariant.present(Settings.named(setting), setting);
    long taken = key.nearest(number);
    if (taken != number) {
      notes.add(
          "%s: %s is set to %d%s instead of %d%s; expected %s"
              .formatted(placeOf(writtenAs), setting, taken, unit, number, unit, key.expected()));
    }
    give(setting, taken + unit, writtenAs);
    return taken;
  }

  /** Reports that a setting has another effect than in ZooKeeper. */
  void note(String name, String effect) {
    notes.add(placeOf(name) + " " + effect);
  }

  /** Adds a line to the notes for the operator. */
  void note(String line) {
    notes.add(line);
  }

  /** Returns the names of all settings, without the prefix of system properties. */
  Set<String> names() {
    Set<String> names = new TreeSet<>(properties.keySet());
    for (String key : cfg.values().keySet()) {
      names.add(key.startsWith(PROPERTY) ? key.substring(PROPERTY.length()) : key);
    }
    return names;
  }

  /** Returns the text of a setting of Quorate; null if it has none yet. */
  @Nullable String given(String setting) {
    ConfigParser.Given value = given.get(setting);
    return value == null ? null : value.text();
  }

  /** Returns the file, line and name of a setting. */
  private String placeOf(String name) {
    int line = Math.max(cfg.lineOf(name), cfg.lineOf(PROPERTY + name));
    if (line > 0) {
      return cfg.file() + ":" + line + ": " + name;
    }
    if (cfg.get(name) != null) {
      return cfg.file() + ": " + name;
    }
    return "-D" + (WITHOUT_PREFIX.contains(name) ? "" : PROPERTY) + name;
  }

  void wrong(String subject, String expected, String found) {
    String file = cfg.file().toString();
    problems.add(new ConfigProblem(file, cfg.lineOf(subject), subject, expected, found));
  }

  private Path directory(String key) {
    String value = take(key);
    if (value == null || value.isEmpty()) {
      wrong(key, "a directory", "none");
      return Path.of("");
    }
    return Path.of(value).toAbsolutePath().normalize();
  }

  private long number(String key, long otherwise) {
    String value = take(key);
    if (value == null) {
      return otherwise;
    }
    if (!value.matches("-?[0-9]{1,10}")) {
      wrong(key, "a whole number", "\"" + value + "\"");
      return otherwise;
    }
    return Long.parseLong(value);
  }

  // --- ports -------------------------------------------------------------------------------------

  private void readClientPlace(@Nullable HostPort inServerLine) {
    String port = take("clientPort");
    String host = take("clientPortAddress");
    if (port == null && inServerLine != null && inServerLine.port() != 0) {
      port = String.valueOf(inServerLine.port());
      host = inServerLine.host();
    }
    if (port != null) {
      give("client.port", port, "clientPort");
    } else if (take("secureClientPort") == null) {
      wrong("clientPort", "a port for clients, here or in the line of this server", "none");
    }
    give("client.bind", host == null ? ALL_ADDRESSES : host, "clientPortAddress");
    readAdminServer();
    readMetricsProvider();
  }

  /** Probes come from other machines, and many of them rely on ZooKeeper's defaults. */
  private void readAdminServer() {
    giveOr("admin.serverPort", "admin.port", "8080");
    if ("false".equalsIgnoreCase(take("admin.enableServer"))) {
      give("admin.port", "off", "admin.enableServer");
    }
    // A port that only Quorate's setting names keeps Quorate's default address.
    boolean isOurs = cfg.get(OURS + "admin.port") != null && take("admin.serverPort") == null;
    giveOr("admin.serverAddress", "admin.bind", isOurs ? LOOPBACK : ALL_ADDRESSES);
    String path = Objects.requireNonNullElse(take("admin.commandURL"), "/commands");
    give("zookeeper.commands.path", path.replaceFirst("(?<=.)/$", ""), "admin.commandURL");
  }

  private void readMetricsProvider() {
    String provider = take("metricsProvider.className");
    boolean isPrometheus = provider != null && provider.endsWith(".PrometheusMetricsProvider");
    if (isPrometheus || (provider == null && take("metricsProvider.httpPort") != null)) {
      giveOr("metricsProvider.httpPort", "zookeeper.metrics.port", "7000");
      giveOr("metricsProvider.httpHost", "zookeeper.metrics.bind", ALL_ADDRESSES);
    } else if (provider != null) {
      note("metricsProvider.className", "is not used: only PrometheusMetricsProvider opens a port");
    }
  }

  private void giveOr(String name, String setting, String otherwise) {
    give(setting, Objects.requireNonNullElse(take(name), otherwise), name);
  }

  /**
   * ZooKeeper answers srvr in any case, and all words with a {@code *} anywhere. It ignores unknown
   * words.
   */
  private static String words(String whitelist) {
    List<String> listed = Stream.of(whitelist.split(",", -1)).map(String::strip).toList();
    if (listed.contains("*")) {
      return "*";
    }
    Stream<String> known = listed.stream().filter(word -> FourLetterWord.of(word) != null);
    return Stream.concat(Stream.of("srvr"), known).collect(Collectors.joining(","));
  }

  // --- the rest ----------------------------------------------------------------------------------

  private void readTimes() {
    long tick = number("tickTime", TICK_MILLIS);
    long min = number("minSessionTimeout", -1);
    long max = number("maxSessionTimeout", -1);
    String minWrittenAs = min < 0 ? "tickTime" : "minSessionTimeout";
    String maxWrittenAs = max < 0 ? "tickTime" : "maxSessionTimeout";
    long shortest =
        giveNumber(
            "session.timeout.min", min < 0 ? SESSION_TICKS_MIN * tick : min, "ms", minWrittenAs);
    giveNumber("session.timeout.max", max < 0 ? SESSION_TICKS_MAX * tick : max, "ms", maxWrittenAs);
    long election = DEFAULTS.ensemble().electionTimeout().toMillis();
    long heartbeat = DEFAULTS.ensemble().heartbeatInterval().toMillis();
    if (shortest < 3 * election) { // a session outlives an election
      give("election.timeout", shortest / 3 + "ms", minWrittenAs);
      give("heartbeat.interval", Math.min(heartbeat, shortest / 9) + "ms", minWrittenAs);
    }
  }

  private void readTheRest() {
    LongUnaryOperator same = LongUnaryOperator.identity();
    LongUnaryOperator orNoLimit = value -> value <= 0 ? ClientConfig.NO_LIMIT : value;
    mapNumber("maxClientCnxns", "client.connections.per.address.max", "", orNoLimit);
    mapNumber("maxCnxns", "client.connections.max", "", orNoLimit);
    mapNumber("snapCount", "snapshot.every.commands", "", same);
    mapNumber("autopurge.snapRetainCount", "snapshots.kept", "", same);
    readLifetimes();
    give("zookeeper.words", "isro, srvr", "4lw.commands.whitelist");
    map("4lw.commands.whitelist", "zookeeper.words", ZooCfg::words);
    mapSwitch(READ_ONLY_MODE, "zookeeper.read.only");
    mapSwitch("reconfigEnabled", "zookeeper.reconfig");
    give("zookeeper.enforce.quota", isTrue("enforceQuota") ? "on" : "off", "enforceQuota");
  }

  /** ZooKeeper has one interval for containers and times to live, and keeps unused containers. */
  private void readLifetimes() {
    long usual = DEFAULTS.tree().dueInterval().toMillis();
    mapNumber(CHECK_INTERVAL, "sweep.containers.interval", "ms", value -> value);
    if (take(CHECK_INTERVAL) != null) {
      long millis = Math.min(usual, number(CHECK_INTERVAL, usual));
      giveNumber("sweep.due.interval", millis, "ms", CHECK_INTERVAL);
    }
    long unused = number(UNUSED_INTERVAL, 0);
    giveNumber(
        "sweep.containers.unused",
        unused <= 0 ? FOR_EVER.toMillis() : unused,
        "ms",
        UNUSED_INTERVAL);
  }

  /** Reads the settings {@code quorate.NAME}. Unknown names are reported later. */
  private void readOurs() {
    cfg.values()
        .forEach(
            (name, value) -> {
              if (name.startsWith(OURS) && used.add(name)) {
                give(name.substring(OURS.length()), value, name);
              }
            });
  }

  private void noteUnused() {
    for (String name : names()) {
      if (!used.contains(name)) {
        note(name, ZooCfgUnused.why(name));
      }
    }
  }
}
