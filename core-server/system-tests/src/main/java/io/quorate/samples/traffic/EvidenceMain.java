package io.quorate.samples.traffic;

import static io.quorate.samples.traffic.ConfigRepository.REMOVED;

import com.sun.net.httpserver.HttpServer;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.samples.traffic.Cluster.Kind;
import io.quorate.samples.traffic.Cluster.Pod;
import io.quorate.samples.traffic.ConfigRepository.Run;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The command {@code samples/bin/dev evidence}. It releases values to ten applications under load.
 * Its verdicts come from their responses and logs, and not from their reports.
 *
 * <p>Most applications are a ledger, which exists in four languages with the same rules. Each call
 * reads the keys limit, banner and greeting. Calls fail if the limit is 0, and a negative one also
 * makes the process unhealthy. Only rare requests read the key export, and only the start reads the
 * address of the database. The check of the number 666 ends its process.
 */
public final class EvidenceMain {
  private static final Path DIRECTORY = Path.of("samples/traffic/target/evidence").toAbsolutePath();
  private static final List<String> PARTS =
      List.of("traps", "password", "hosts", "requests", "everyday", "generated", "empty");
  private static final List<String> LANGUAGES = List.of("spring", "java", "python", "node");
  private static final int INSTANCES = 3;
  private static final String SHARED = "application.properties";
  private static final List<String> STAGES =
      List.of("--stages=1,100%", "--observe=4s", "--deadline=10s");
  private static final List<String> RESTART =
      with(STAGES, "--restart=" + Cluster.RESTART_COMMAND, "--restart-identity=user:ledger");

  private final ServerProcesses servers;
  private final QuorateClient client;
  private final ConfigRepository repository;
  private final Cluster cluster;
  private final int databasePort = FreePorts.find(1).get(0);
  private final int backendPort = FreePorts.find(1).get(0);
  private final List<String> summary = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();

  private EvidenceMain(ServerProcesses servers, QuorateClient client) throws IOException {
    this.servers = servers;
    this.client = client;
    this.repository = new ConfigRepository(DIRECTORY, servers.connectString(), client);
    this.cluster =
        new Cluster(DIRECTORY, servers.connectString(), DIRECTORY.resolve("ledger.token"));
  }

  public static void main(String[] args) {
    List<String> parts = args.length == 0 ? PARTS : List.of(args);
    if (!PARTS.containsAll(parts)) {
      System.err.printf("Expected some of the parts %s, but found %s.%n", PARTS, parts);
      System.exit(2);
    }
    ServerProcesses.killAllAtExit();
    System.out.println("The logs are in " + DIRECTORY);
    List<String> faults;
    try {
      Directories.delete(Files.createDirectories(DIRECTORY));
      Files.createDirectories(DIRECTORY);
      Path users =
          Files.writeString(DIRECTORY.resolve("users"), login("ledger") + login("neighbour"));
      ServerProcesses servers =
          new ServerProcesses(
              DIRECTORY, Application.JVM, "auth.users.file = %s%n".formatted(users));
      servers.awaitAllServing();
      try (QuorateClient client = QuorateClient.builder(servers.connectString()).build()) {
        faults = new EvidenceMain(servers, client).run(parts);
      }
    } catch (Exception | AssertionError e) {
      faults = List.of(e.toString());
    }
    System.out.println(faults.isEmpty() ? "PASS" : "FAIL: " + String.join("\n", faults));
    System.exit(faults.isEmpty() ? 0 : 1);
  }

  private static String login(String user) throws IOException {
    String token = user.repeat(8);
    Files.writeString(DIRECTORY.resolve(user + ".token"), token);
    return Users.tokenLine(user, token) + "\n";
  }

  private List<String> run(List<String> parts) throws IOException, InterruptedException {
    startAll();
    for (String part : parts) {
      switch (part) {
        case "traps" -> {
          for (String language : LANGUAGES) {
            cutOff(language);
            fatalCheck(language);
            wrongDatabase(language);
            lyingNeighbour(language);
          }
        }
        case "password" -> rotatePassword();
        case "hosts" -> hostileHosts();
        case "requests" -> failedRequests();
        case "everyday" -> everydayReleases();
        case "generated" -> generatedReleases();
        default -> emptyEnsemble();
      }
    }
    System.out.printf(
        "%n%s%nThe processes got %d requests.%n",
        String.join("\n", summary), cluster.requests.get());
    return faults;
  }

  private void startAll() throws IOException, InterruptedException {
    Application.start(
        DIRECTORY,
        "Database",
        databasePort,
        List.of(Application.classPath("samples/traffic/ledger")),
        List.of("port=" + databasePort));
    Map<String, Kind> singles =
        Map.of(
            "gunicorn",
            Kind.GUNICORN,
            "mail",
            Kind.PYTHON,
            "report",
            Kind.PYTHON,
            "search",
            Kind.NODE,
            "upload",
            Kind.NODE);
    Map<String, String> files = new HashMap<>(databaseLogin("a", "first"));
    for (String application :
        Stream.concat(LANGUAGES.stream(), singles.keySet().stream()).toList()) {
      files.putAll(database(application, "127.0.0.1"));
      files.putAll(Map.of(application + "/limit", "100", application + "/export", "csv"));
    }
    HttpServer backend = HttpServer.create(new InetSocketAddress("127.0.0.1", backendPort), 0);
    backend.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    backend.start();
    files.putAll(route("127.0.0.1:" + backendPort));
    files.putAll(Map.of(SHARED, "greeting=hello", "spring/cache.size", "1"));
    // The default of 30 s would only delay the verdict on a wrong address.
    files.put("spring/spring.datasource.hikari.connection-timeout", "2000");
    expect(repository.apply(files, List.of()).exitCode() == 0, "The first release has failed.");
    for (int i = 0; i < INSTANCES; i++) {
      LANGUAGES.forEach(it -> cluster.start(Kind.valueOf(it.toUpperCase(Locale.ROOT)), it));
      cluster.heal();
    }
    singles.forEach((application, kind) -> cluster.start(kind, application));
    cluster.start(Kind.GATEWAY, "gateway");
    cluster.start(Kind.GATEWAY, "gateway");
    cluster.heal();
  }

  // ---- harmful values that once passed

  private void cutOff(String application) throws IOException, InterruptedException {
    List<Pod> pods = cluster.podsOf(application);
    for (Pod pod : pods) {
      Signal.STOP.send(pod.process.process().pid());
    }
    awaitReaders(application, List::isEmpty);
    Run run = repository.apply(Map.of(application + "/limit", "-1"), STAGES);
    for (Pod pod : pods) {
      Signal.CONT.send(pod.process.process().pid());
    }
    awaitReaders(application, hosts -> hosts.size() == INSTANCES);
    cluster.heal();
    refused(application + ", cut off", run, "No running process reads");
    count(
        application + ", cut off: processes that used the value",
        usersOf(application, "limit=-1 "),
        0);
  }

  private void fatalCheck(String application) throws IOException, InterruptedException {
    List<Pod> pods = cluster.podsOf(application);
    String key = application.equals("spring") ? "/cache.size" : "/limit";
    Run run = repository.apply(Map.of(application + key, "666"), List.of());
    refused(application + ", fatal check", run, "while it checked the values");
    count(
        application + ", fatal check: dead processes",
        pods.stream().filter(it -> it.log().contains("DIES")).count(),
        1);
    heal(application);
  }

  private void wrongDatabase(String application) throws IOException, InterruptedException {
    Map<String, String> change = database(application, "acount-db.invalid");
    Run waiting =
        repository.apply(
            change, List.of("--stages=1,25%,100%", "--observe=2s", "--restart-timeout=3s"));
    refused(application + ", wrong database", waiting, "has started with");
    long failures = cluster.failures.get();
    refused(
        application + ", wrong database with a restart",
        repository.apply(change, RESTART),
        "runs with the stored values");
    heal(application);
    count(application + ", wrong database: failed calls", cluster.failures.get() - failures, 0);
  }

  private void lyingNeighbour(String application) throws IOException, InterruptedException {
    String key = application + "/limit";
    List<Quorate> liars = new ArrayList<>();
    for (int i = 0; i < INSTANCES; i++) {
      liars.add(neighbour(application, "liar-" + i));
      liars
          .get(i)
          .config("/config/" + key, Codec.TEXT)
          .health(() -> true)
          .onChange(value -> {})
          .start();
    }
    awaitReaders(application, hosts -> hosts.size() == 2 * INSTANCES);
    refused(
        application + ", neighbour",
        repository.apply(Map.of(key, "-2"), STAGES),
        "[user:ledger] became unhealthy");
    count(
        application + ", neighbour: honest processes beyond the first that used the value",
        Math.max(0, usersOf(application, "limit=-2 ") - 1),
        0);
    liars.forEach(EvidenceMain::close);
    heal(application);
  }

  // ---- restarts

  private void rotatePassword() throws IOException, InterruptedException {
    long failures = cluster.failures.get();
    int before = cluster.started().size();
    refused(
        "wrong password",
        repository.apply(databaseLogin("b", "secnod"), RESTART),
        "did not become ready");
    heal("spring");
    List<Pod> starts =
        cluster.started().stream()
            .skip(before)
            .filter(it -> it.log().contains("Wrong user name or password"))
            .toList();
    count("wrong password: starts", starts.size(), 1);
    count(
        "wrong password: requests to them",
        starts.stream().mapToLong(it -> it.answers.size()).sum(),
        0);

    before = cluster.started().size();
    expect(
        repository.apply(databaseLogin("b", "second"), RESTART).exitCode() == 0,
        "The right password was refused.");
    count("right password: restarts", cluster.started().size() - before, 1);
    cluster.podsOf("spring").stream().limit(INSTANCES - 1).forEach(cluster::replace);
    count("right password: processes with the new login", usersOf("spring", "login=B"), INSTANCES);
    count("both passwords: failed calls", cluster.failures.get() - failures, 0);
  }

  /** The writer even names the identity of the hostile reader. */
  private void hostileHosts() throws IOException, InterruptedException {
    repository.apply(Map.of("thief/url", "old"), List.of());
    int before = cluster.restarts().size();
    for (String host : List.of("--all", cluster.podsOf("spring").get(0).host)) {
      Quorate thief = neighbour("thief", host);
      thief.config("/config/thief/url", Codec.TEXT).start();
      awaitReaders("thief", hosts -> hosts.contains(host));
      Run run =
          repository.apply(
              Map.of("thief/url", "new"),
              with(RESTART, "--restart-identity=user:neighbour", "--restart-only-instance"));
      refused("host " + host, run, "The command does not run");
      close(thief);
    }
    count("hostile hosts: restarts", cluster.restarts().size() - before, 0);
  }

  // ---- failed requests

  private void failedRequests() throws IOException, InterruptedException {
    refused("broken route", repository.apply(route("127.0.0.1:1"), STAGES), "requests");
    expect(
        repository.apply(route("localhost:" + backendPort), STAGES).exitCode() == 0,
        "A good route was refused.");
    Pod gunicorn = cluster.podsOf("gunicorn").get(0);
    for (int limit = -1; limit >= -4; limit--) {
      refused(
          "gunicorn",
          repository.apply(Map.of("gunicorn/limit", "" + limit), STAGES),
          "became unhealthy");
    }
    List<String> uses = gunicorn.log().lines().filter(it -> it.startsWith("USES -")).toList();
    count("gunicorn: trials", uses.size(), 4);
    count(
        "gunicorn: trials in the master",
        uses.stream().filter(it -> it.endsWith(" " + gunicorn.process.process().pid())).count(),
        0);
    cluster.heal();
  }

  // ---- many releases

  private void everydayReleases() throws IOException, InterruptedException {
    AtomicBoolean isOver = new AtomicBoolean();
    int before = cluster.started().size();
    CompletableFuture<Void> deployments =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; !isOver.get(); i++) {
                cluster.replace(cluster.podsOf(LANGUAGES.get(i % LANGUAGES.size())).get(0));
              }
            });
    int passed = 0;
    for (String application : LANGUAGES) {
      for (Map<String, String> change :
          List.of(
              Map.of(SHARED, "greeting=" + application),
              Map.of(application + "/export", "xml"),
              Map.of(application + "/banner", "sale"),
              Map.of(application + "/limit", "200"),
              Map.of(application + "/banner", REMOVED))) {
        passed += repository.apply(change, STAGES).exitCode() == 0 ? 1 : 0;
      }
    }
    isOver.set(true);
    deployments.join();
    count("everyday releases that passed", passed, 20);
    summary.add("processes that were replaced meanwhile: " + (cluster.started().size() - before));
  }

  private void generatedReleases() throws IOException, InterruptedException {
    Random random = new Random(1);
    int stored = 0;
    for (int i = 1; i <= 50; i++) {
      String application = LANGUAGES.get(i % LANGUAGES.size());
      boolean isHarmless = random.nextBoolean();
      List<Map<String, String>> choices =
          isHarmless ? harmless(application, i) : harmful(application);
      Map<String, String> change = choices.get(random.nextInt(choices.size()));
      boolean isStored = repository.apply(change, RESTART).exitCode() == 0;
      expect(
          isStored == isHarmless, "%s was %s.".formatted(change, isStored ? "stored" : "refused"));
      heal(application);
      if (isStored) {
        cluster.replace(cluster.podsOf(application).get(0));
        stored++;
      }
    }
    summary.add(
        "generated releases: %d of 50 stored, and a new process served after each"
            .formatted(stored));
  }

  private List<Map<String, String>> harmless(String application, int number) {
    Map<String, String> address = database(application, "127.0.0.1");
    boolean isStored =
        address.entrySet().stream()
            .allMatch(it -> repository.get(it.getKey()).equals(it.getValue()));
    String banner = application + "/banner";
    return List.of(
        Map.of(application + "/limit", "" + number),
        Map.of(application + "/export", "format-" + number),
        Map.of(banner, repository.get(banner).equals(REMOVED) ? "sale" : REMOVED),
        isStored ? database(application, "localhost") : address);
  }

  private List<Map<String, String>> harmful(String application) {
    Map<String, String> both = new HashMap<>(database(application, "acount-db.invalid"));
    both.put(application + "/limit", "77");
    return List.of(
        Map.of(application + "/limit", "0"),
        Map.of(application + "/limit", "-3"),
        Map.of(application + "/limit", "many"),
        Map.of(application + "/limit", REMOVED),
        Map.of(application + "/limti", "5"),
        database(application, "acount-db.invalid"),
        both);
  }

  /** The banner has a default, so its loss would be no invalid value. */
  private void emptyEnsemble() throws IOException, InterruptedException {
    Map<String, String> banners = new HashMap<>();
    LANGUAGES.forEach(it -> banners.put(it + "/banner", "kept"));
    expect(repository.apply(banners, STAGES).exitCode() == 0, "The banners were refused.");
    cluster.heal();
    cluster.pods().forEach(it -> it.answers.clear());
    long failures = cluster.failures.get();
    for (int id : servers.members()) {
      servers.kill(id);
    }
    for (int id : servers.members()) {
      Directories.delete(servers.dataDirectory(id));
      servers.start(id);
    }
    servers.awaitAllServing();
    for (String language : LANGUAGES) {
      heal(language);
    }
    cluster.heal();
    count(
        "empty ensemble: processes without their banner",
        LANGUAGES.stream().mapToLong(it -> usersOf(it, "banner=none")).sum(),
        0);
    count("empty ensemble: failed calls", cluster.failures.get() - failures, 0);
    // The next part needs the values again.
    expect(
        repository.apply(Map.of(), List.of("--force")).exitCode() == 0, "The values were refused.");
  }

  // ---- values

  private Map<String, String> database(String application, String host) {
    String address = host + ":" + databasePort;
    return application.equals("spring")
        ? Map.of("spring/spring.datasource.url", "jdbc:h2:tcp://" + address + "/mem:ledger")
        : Map.of(application + "/database", address);
  }

  private static Map<String, String> databaseLogin(String user, String password) {
    return Map.of(
        "spring/spring.datasource.username", user, "spring/spring.datasource.password", password);
  }

  private static Map<String, String> route(String address) {
    return Map.of(
        "gateway.yml",
        """
        spring.cloud.gateway.server.webflux.routes:
          - {id: call, uri: "http://%s", predicates: [Path=/call]}
        """
            .formatted(address));
  }

  private static List<String> with(List<String> options, String... more) {
    return Stream.concat(options.stream(), Stream.of(more)).toList();
  }

  // ---- processes

  private Quorate neighbour(String application, String host) {
    QuorateClient own =
        QuorateClient.builder(servers.connectString())
            .tokenFile(DIRECTORY.resolve("neighbour.token"))
            .build();
    return Quorate.on(own).identify(application, Map.of("host", host));
  }

  private static void close(Quorate neighbour) {
    neighbour.close();
    neighbour.client().close();
  }

  /** Also waits until the sessions of the dead processes have ended. */
  private void heal(String application) {
    cluster.heal();
    awaitReaders(application, hosts -> hosts.size() == INSTANCES);
  }

  private void awaitReaders(String application, Predicate<List<String>> hosts) {
    Load.await(
        "the readers of " + application,
        () ->
            hosts.test(
                Quorate.on(client).releases("/config").readersAsync().join().stream()
                    .filter(it -> it.application().equals(application))
                    .map(it -> it.host())
                    .distinct()
                    .toList()));
  }

  private long usersOf(String application, String value) {
    return cluster.podsOf(application).stream()
        .filter(pod -> pod.answers.stream().anyMatch(it -> it.contains(value)))
        .count();
  }

  // ---- verdicts

  private void refused(String name, Run run, String reason) {
    summary.add("%s: exit code %d".formatted(name, run.exitCode()));
    expect(
        run.exitCode() != 0 && run.output().contains(reason),
        "%s: expected a failure with '%s'.".formatted(name, reason));
  }

  private void count(String name, long found, long expected) {
    summary.add(name + ": " + found);
    expect(found == expected, "%s: expected %d, but found %d.".formatted(name, expected, found));
  }

  private void expect(boolean condition, String fault) {
    if (!condition) {
      System.out.println("FAULT " + fault);
      faults.add(fault);
    }
  }
}
