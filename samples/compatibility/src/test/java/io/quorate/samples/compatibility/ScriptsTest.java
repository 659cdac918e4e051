package io.quorate.samples.compatibility;

import static io.quorate.samples.compatibility.Programs.awaitSuccess;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.docs.JavaBlock;
import io.quorate.recipes.Codec;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.samples.clients.ClientLibraries;
import io.quorate.samples.clients.Program;
import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The older examples for Python, Node and the shell run with the libraries, the command line and
 * the server of this build. Each example gets a server of its own.
 */
@Tag("programs")
class ScriptsTest {
  private static final String FOLDER = "samples/languages";
  private static final ClientLibraries INSTALLED = ClientLibraries.FULL;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Checkout older = Checkout.older();
  private Scenarios scenarios;

  /** Uses an example, and throws if it does not work. */
  private interface Use {
    void run(Script script) throws Exception;
  }

  /** An example with its server, and a Java client beside it. */
  private record Script(
      List<String> command, Programs programs, EmbeddedEnsemble ensemble, Quorate quorate) {
    Program start(String... arguments) {
      List<String> all = new ArrayList<>(command);
      all.addAll(List.of(arguments));
      return programs.start(all);
    }

    void setLimit(String value) throws InterruptedException {
      quorate.config("/config/limit", Codec.TEXT).set(value);
    }

    /** Returns the port that the example will open. */
    int port() {
      int port = FreePorts.find(1).get(0);
      programs.set("PORT", port);
      return port;
    }

    void awaitInstance(String service, int port) throws InterruptedException {
      Discovery discovery = quorate.discover(service).start();
      discovery.await(TIMEOUT);
      ensemble.await(
          "an instance of " + service,
          TIMEOUT,
          () ->
              discovery.instances().list().stream()
                  .anyMatch(instance -> instance.uri().getPort() == port));
    }
  }

  @BeforeEach
  void prepare(@TempDir Path directory) {
    scenarios = new Scenarios(directory);
  }

  @Test
  void olderScripts_work() throws InterruptedException {
    for (String pattern : List.of("python/%s.py", "node/%s.mjs", "shell/%s.sh")) {
      add(pattern.formatted("lock"), ScriptsTest::lock);
      add(pattern.formatted("elect"), it -> it.start("ann").awaitLine("exporting with token "));
      add(pattern.formatted("leader"), ScriptsTest::leader);
      add(pattern.formatted("config"), ScriptsTest::config);
      add(pattern.formatted("register"), ScriptsTest::register);
      add(pattern.formatted("discover"), ScriptsTest::discover);
    }
    add("shell/versions.sh", ScriptsTest::config);
    add("shell/update.sh", it -> it.start().awaitLine("raised the limit to 10"));
    add("python/sqlite_fence.py", it -> it.start().awaitLine("the balance is 90"));
    add("python/kazoo_lock.py", it -> it.start().awaitLine("writing with token "));
    add("python/gunicorn_conf.py", ScriptsTest::gunicorn);
    add("python/service.py", it -> service(it, "billing", "pay", "/invoices/7", "\"max\":100"));
    add("node/service.mts", it -> service(it, "pay", "bank", "/?invoice=7", "\"fee\":1"));
    assertThat(older.files(FOLDER))
        .map(file -> older.root().resolve(FOLDER).relativize(file).toString())
        .filteredOn(name -> !name.equals("shell/quorate.sh"))
        .hasSameElementsAs(scenarios.names());

    List<String> lines = older.page("docs/other-languages.md").blocks("sh").get(0).lines().toList();
    addLine("quorate lock", lines.get(0), it -> it.start().awaitLine("started with token "));
    addLine("quorate elect", lines.get(1), it -> it.start().awaitLine("started with token "));
    addLine("quorate config watch", lines.get(2), ScriptsTest::watch);
    addLine("quorate register", lines.get(3), ScriptsTest::registerCommand);

    Breaks.listed().assertExactly(Breaks.Kind.SCRIPT, scenarios.run());
  }

  /** The last script reads the value that the third one sets. */
  @Test
  void olderHttpExamples_printWhatTheirCommentsShow() throws InterruptedException {
    List<String> blocks = older.page("docs/http-api.md").blocks("sh");
    assertThat(blocks).hasSize(6);
    for (int i = 0; i < blocks.size(); i++) {
      List<String> steps =
          i == 5 ? List.of(blocks.get(2), blocks.get(5)) : blocks.subList(i, i + 1);
      addCommand("docs/http-api.md " + (i + 1), List.of("sh", "-ec"), it -> http(it, steps));
    }

    Breaks.listed().assertExactly(Breaks.Kind.HTTP, scenarios.run());
  }

  private static void http(Script script, List<String> steps) throws InterruptedException {
    for (String step : steps) {
      String address = script.ensemble.httpUri(script.ensemble.leader()).getAuthority();
      String shown = step.lines().filter(line -> line.startsWith("# ")).findFirst().orElseThrow();
      // An answer may gain fields, so its parts are compared one by one.
      assertThat(awaitSuccess(script.start(step.replace("localhost:2181", address))))
          .doesNotContain("urn:quorate:problem")
          .contains(shown.substring(2).split("[…,{}]+", -1));
    }
  }

  private static void lock(Script script) throws InterruptedException {
    assertThat(awaitSuccess(script.start("ann", "2"))).contains("writing invoice 2 with token ");
  }

  private static void leader(Script script) throws InterruptedException {
    Quorate.on(script.ensemble.client("ann")).leader("/leaders/export").start();
    script.start().awaitLine("the leader is ann");
  }

  private static void config(Script script) throws InterruptedException {
    Program reader = script.start();
    reader.awaitLine("the limit is not set");
    script.setLimit("100");
    reader.awaitLine("the limit is 100");
  }

  private static void register(Script script) throws InterruptedException {
    script.start("10.0.0.7", "8080");
    script.awaitInstance("pay", 8080);
  }

  private static void discover(Script script) throws InterruptedException {
    script.quorate.register("pay", Instance.at("10.0.0.7", 8080)).start();
    script.start().awaitLine("pay is at http://10.0.0.7:8080");
  }

  private static void gunicorn(Script script) throws InterruptedException {
    int port = script.port();
    script.start("wsgiref.simple_server:demo_app");
    script.awaitInstance("billing", port);
  }

  private static void service(
      Script script, String name, String callee, String request, String answer)
      throws IOException, InterruptedException {
    try (JsonServer server = new JsonServer()) {
      script
          .quorate
          .register(callee, Instance.at("127.0.0.1", server.port()))
          .start()
          .await(TIMEOUT);
      int port = script.port();
      script.start().awaitLine("ing with token ");
      script.awaitInstance(name, port);

      List<String> curl = List.of("curl", "-sS", "-X", "POST", "127.0.0.1:" + port + request);
      assertThat(awaitSuccess(script.programs.start(curl))).contains(answer, "paid");
    }
  }

  private static void watch(Script script) throws InterruptedException {
    script.setLimit("100");
    script.start().awaitLine("started");
    assertThat(script.programs.directory.resolve("limit.conf")).content(UTF_8).isEqualTo("100");
  }

  private static void registerCommand(Script script) throws IOException, InterruptedException {
    try (JsonServer health = new JsonServer()) {
      script.programs.set("PORT", health.port());
      script.start();
      script.awaitInstance("pay", health.port());
    }
  }

  private void add(String file, Use use) {
    String name = Path.of(file).getFileName().toString();
    String python = INSTALLED.program("python3");
    List<String> command =
        switch (name.matches("kazoo.*|gunicorn.*") ? name : file.split("/", 2)[0]) {
          case "kazoo_lock.py" -> List.of("/usr/bin/python3", name); // Debian's has kazoo
          case "gunicorn_conf.py" -> List.of(python, "-m", "gunicorn", "--config", name);
          case "python" -> List.of(python, name);
          case "node" -> List.of(INSTALLED.program("node"), name);
          default -> List.of("bash", name);
        };
    addCommand(
        file,
        command,
        script -> {
          Path directory = script.programs.directory;
          for (String needed : List.of(file, "shell/quorate.sh")) {
            Path source = older.root().resolve(FOLDER).resolve(needed);
            Files.copy(source, directory.resolve(source.getFileName()));
          }
          Files.createSymbolicLink(
              directory.resolve("node_modules"), INSTALLED.home().resolve("node_modules"));
          use.run(script);
        });
  }

  /** Adds a line of the shell that calls {@code quorate}, and ends with the reader's program. */
  private void addLine(String name, String line, Use use) {
    addCommand(
        name,
        List.of("sh", "-c", line),
        script -> {
          Path directory = script.programs.directory;
          List<String> java = ServerProcess.program(Programs.JVM, JavaBlock.classPath());
          executable(
              directory.resolve("quorate"), "exec '" + String.join("' '", java) + "' \"$@\"");
          executable(
              directory.resolve(line.substring(line.lastIndexOf(' ') + 1)),
              "echo started ${QUORATE_FENCING_TOKEN:+with token $QUORATE_FENCING_TOKEN}\n"
                  + "exec tail -f /dev/null");
          script.programs.set("PATH", directory + ":" + System.getenv("PATH"));
          use.run(script);
        });
  }

  private static void executable(Path file, String commands) throws IOException {
    Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private void addCommand(String name, List<String> command, Use use) {
    scenarios.add(
        name,
        programs -> {
          try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
              Quorate quorate = Quorate.on(ensemble.client("test"));
              programs) {
            programs.set("QUORATE_CONNECT", ensemble.connectString());
            programs.set("PYTHONDONTWRITEBYTECODE", 1);
            // A child of a killed shell can still write there while JUnit deletes its directory.
            programs.set(
                "TMPDIR", Files.createDirectories(Path.of("target", "tmp")).toAbsolutePath());
            use.run(new Script(command, programs, ensemble, quorate));
          }
        });
  }
}
