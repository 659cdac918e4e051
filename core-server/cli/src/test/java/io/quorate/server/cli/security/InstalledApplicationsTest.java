package io.quorate.server.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.Quorate;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Application;
import io.quorate.recipes.config.internal.reader.ConfigReader;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.DrainResult;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.config.Environment;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.transport.Await;
import io.quorate.tls.Certificates;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.tools.ToolProvider;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two applications follow "Connect an application" of {@code docs/install.md} at a server from
 * {@code quorate init}. One name is a prefix of the other, which must not join their permissions.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InstalledApplicationsTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final List<String> NAMES = List.of("billing", "billing-api");

  /** Takes the README's examples. The reader's own code and database only record their calls. */
  private static final String PROGRAM =
      """
      import io.quorate.Quorate;
      import io.quorate.client.*;
      import io.quorate.recipes.*;
      import io.quorate.recipes.config.*;
      import io.quorate.recipes.discovery.*;
      import io.quorate.recipes.job.*;
      import io.quorate.recipes.queue.*;
      import java.time.*;

      public class Readme {
        public java.util.List<String> calls;
        Readme exporter = this, pool = this;
        Object dataSource;

        record FencedTransactions() {
          static FencedTransactions on(Object dataSource) { return new FencedTransactions(); }
          void run(Grant grant, java.util.function.Consumer<Object> work) { work.accept(grant); }
        }

        void charge(Object connection, int invoice) { calls.add("charged"); }
        void retryLater(int invoice) {}
        java.util.concurrent.Executor executor = java.util.concurrent.ForkJoinPool.commonPool();
        void writeInvoices(Object connection, Instant day) {}
        void start(Grant term) { calls.add("elected"); }
        void stop() {}
        record Webhook(String url) {}
        Webhook hook = new Webhook("/paid");
        void record(Object connection, Webhook hook) {}
        void resize(int max) { calls.add("max " + max); }
        String send(java.net.URI uri) { calls.add(uri.toString()); return "ok"; }

        public void run(Quorate quorate) throws Exception { %s %s %s %s %s %s }
      }
      """;

  private final Map<String, Quorate> applications = new HashMap<>();
  private Path root;
  private String connect;
  private CommandRun server;

  @BeforeAll
  void install(@TempDir Path directory) throws IOException {
    root = directory;
    List<Integer> ports = FreePorts.find(2);
    connect = "localhost:" + ports.get(0);
    succeed(CommandRun.of("", "init", "localhost", "--dir", root.toString()));
    Map<String, String> variables =
        Map.of(
            "QUORATE_DATA_DIR", root.resolve("data").toString(),
            "QUORATE_ENSEMBLE_SERVERS", "1@localhost:0",
            "QUORATE_PEER_PORT", "0",
            "QUORATE_CLIENT_PORT", String.valueOf(ports.get(0)),
            "QUORATE_ADMIN_PORT", String.valueOf(ports.get(1)));
    server =
        CommandRun.begin(
            new Environment(variables, ""), "server", "--config", root + "/localhost/quorate.conf");
    succeed(as("admin", "sync --timeout 60s"));
    String section = page("docs/install.md").split("### Connect an application", 2)[1];
    for (String name : NAMES) {
      for (String line : blocks(section, "").get(0).replace("billing", name).lines().toList()) {
        String words = line.substring("quorate ".length());
        succeed(as("admin", words + (words.startsWith("certificate") ? " --dir " + root : "")));
      }
      applications.put(
          name, Quorate.on(QuorateClient.builder(connect).tls(root.resolve(name)).build()));
    }
  }

  @AfterAll
  void stop() throws InterruptedException {
    for (Quorate application : applications.values()) {
      application.close();
      application.client().close();
    }
    server.stop();
  }

  private static String page(String path) throws IOException {
    return Files.readString(Path.of("../..", path)).replace("\r", "");
  }

  private static List<String> blocks(String text, String language) {
    return Pattern.compile("(?s)```(\\w*)\n(.*?)```")
        .matcher(text)
        .results()
        .filter(block -> block.group(1).equals(language))
        .map(block -> block.group(2))
        .toList();
  }

  private CommandRun as(String login, String words) {
    Map<String, String> variables =
        Map.of(
            "QUORATE_CONNECT",
            connect,
            "QUORATE_TLS",
            root.resolve(login).toString(),
            "QUORATE_TOKEN_FILE",
            login.equals("admin") ? root + "/admin/token" : "");
    return CommandRun.in(new Environment(variables, ""), words.split(" "));
  }

  private static String succeed(CommandRun run) {
    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    return run.out();
  }

  private static void assertRefused(ThrowingCallable attempt) {
    assertThatThrownBy(attempt).hasStackTraceContaining(NoAuthException.class.getName());
  }

  @Test
  void examplesOfTheReadme_workForBoth_andEachFindsTheOther() throws Exception {
    String readme = page("README.md");
    assertThat(readme).contains("@Locked(\"/billing/locks/", "quorate lock /billing/locks/");
    for (String name : NAMES) {
      List<String> calls = new CopyOnWriteArrayList<>();
      String own = readme.replaceAll("(?<=[/\"])billing", name);
      try (URLClassLoader classes = compile(own, name)) {
        Class<?> type = classes.loadClass("Readme");
        Object program = type.getConstructor().newInstance();
        type.getField("calls").set(program, calls);
        type.getMethod("run", Quorate.class).invoke(program, applications.get(name));
        String set = own.lines().filter(it -> it.startsWith("quorate config set")).toList().get(0);
        succeed(as("admin", set.replace(": ", ":").replaceAll("^quorate |'", "")));
        List<String> expected = List.of("charged", "elected", "max 200", "http://10.0.0.7:8080");
        Await.until(() -> expected + " in " + calls, () -> calls.containsAll(expected));
      }
    }
    for (Quorate caller : applications.values()) {
      assertThat(caller.services()).containsExactlyInAnyOrderElementsOf(NAMES);
      for (String name : NAMES) {
        try (Discovery found = caller.discover(name).passive().start()) {
          found.await(LONG);
          assertThat(found.instances().find("10.0.0.7:8080")).isPresent();
        }
      }
    }
  }

  private URLClassLoader compile(String readme, String name) throws IOException {
    List<String> examples = new ArrayList<>(blocks(readme, "java"));
    examples.removeIf(example -> example.startsWith("@Locked"));
    examples.replaceAll(example -> example.replaceFirst("Quorate quorate = .*", ""));
    assertThat(examples).hasSize(6);
    Path folder = Files.createDirectory(root.resolve("classes of " + name));
    Path source =
        Files.writeString(folder.resolve("Readme.java"), PROGRAM.formatted(examples.toArray()));
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-classpath", classPath, source.toString()))
        .isZero();
    return new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
  }

  @ParameterizedTest
  @CsvSource({"billing, billing-api", "billing-api, billing"})
  void application_canUseNothingOfTheOther_andCannotGrantItselfMore(String name, String other)
      throws InterruptedException {
    Quorate quorate = applications.get(name);
    QuorateClient client = quorate.client();
    succeed(as("admin", "config set /config/" + other + "/password secret"));
    succeed(as("admin", "config set /config/" + name + "/own 1"));
    succeed(as("admin", "config set /config/shared 1"));
    assertThat(succeed(as(name, "config get /config/" + name + "/own"))).contains("1");
    assertThat(succeed(as(name, "config get /config/shared"))).contains("1");

    assertRefused(() -> quorate.lock("/" + other + "/locks/invoice-7").acquire(LONG));
    assertRefused(() -> client.get("/config/" + other + "/password"));
    for (String service : List.of(other, "later")) {
      try (Registration fake = quorate.register(service, Instance.at("fake", 1)).start()) {
        Await.until("a refusal", () -> fake.problem().isPresent());
        assertThat(fake.problem()).containsInstanceOf(NoAuthException.class);
      }
    }
    try (Registration real =
        applications.get(other).register(other, Instance.at("real", 1)).start()) {
      real.await(LONG);
      List<String> foreign =
          List.of(
              "/services",
              "/services/" + other,
              "/services/" + other + "/real:1",
              "/config",
              "/config/shared",
              "/config/" + name,
              "/config/" + name + "/own",
              "/" + other,
              "/zookeeper/quota/services/" + name);
      for (String path : foreign) {
        assertRefused(() -> client.create(path + "/later", null));
        assertRefused(() -> client.set(path, new byte[1]));
        assertRefused(() -> client.setAcl(path, Acl.OPEN));
        assertRefused(() -> client.delete(path));
      }
    }
    assertRefused(() -> client.create("/later", null));
    assertRefused(() -> client.setAcl("/services/" + name, Acl.OPEN));
    assertRefused(() -> client.delete("/services/" + name));
    assertThat(as(name, "config set /config/" + name + "/new 1").err()).contains("not permitted");
    assertThat(as(name, "tenant add " + other + " --owner x509:CN=" + name).err())
        .contains("not permitted");
  }

  @Test
  void drain_isConfirmedByTheOtherApplication() throws InterruptedException {
    Quorate billing = applications.get("billing");
    Quorate other = applications.get("billing-api");
    try (Registration me = billing.register("billing", Instance.at("drained", 1)).start();
        Discovery caller = other.discover("billing").start()) {
      me.await(LONG);
      caller.await(LONG);
      long session = other.client().sessionId();
      Await.until(
          "the report",
          () ->
              RemoteTree.read(billing.client(), it -> Callers.read(it, "/services/billing", 9))
                  .join()
                  .stream()
                  .anyMatch(it -> it.sessionId() == session));

      DrainResult result = me.drain();

      assertThat(result.confirmed()).isPositive();
      assertThat(result.unconfirmed()).isEmpty();
    }
  }

  /** The reader follows the same paths as Spring's import, and reports at the same place. */
  @ParameterizedTest
  @ValueSource(strings = {"billing/application.yml", "application-prod.yml"})
  void readerWithSpringsPaths_refusesAValue_andTriesOneInAStage(String key) {
    String path = "/config/" + key;
    String good = "{\"good\":1}";
    List<String> tried = new CopyOnWriteArrayList<>();
    Application application =
        new Application() {
          private String text(Values values) {
            assertThat(values.refused()).isEmpty();
            return Codec.TEXT.decode(values.znodes().get(path).data());
          }

          @Override
          public CompletableFuture<Verdict> check(Values values) {
            return CompletableFuture.completedFuture(
                text(values).equals(good)
                    ? Verdict.of(values.proposed(), Use.LIVE, true, true)
                    : Verdict.rejected(null, "bad"));
          }

          @Override
          public CompletableFuture<Verdict> apply(Values values) {
            if (values.isCandidate()) {
              tried.add(text(values));
            }
            return CompletableFuture.completedFuture(Verdict.VALID);
          }
        };
    List<String> roots =
        new ConfigLayout("billing", List.of("prod"))
            .children().stream().map(child -> "/config/" + child).toList();
    try (ConfigReader reader =
        new ConfigReader(applications.get("billing").client(), application)) {
      reader.follow(roots, List.of("/config"));
      Await.until(
          "a refusal",
          () -> as("admin", "config set " + path + " {} --dry-run").out().contains("Refused"));

      succeed(as("admin", "config set " + path + " " + good + " --stages 1 --observe 10ms"));

      assertThat(tried).contains(good);
    }
  }

  @Test
  void httpApi_allowsAndRefusesTheSame() throws IOException {
    succeed(as("admin", "config set /config/billing/http 1"));
    for (String name : NAMES) {
      int status = name.equals("billing") ? 200 : 403;
      for (String job : List.of("locks", "elections")) {
        String body = "{'path':'/billing/%s/http','owner':'a','lease':'%s'}";
        http(name, job + "/acquire", body.formatted(job, lease(name)), status);
      }
      String lease = lease(name);
      String body = "{'service':'billing','host':'%s','port':1,'lease':'%s'}";
      http(name, "services/register", body.formatted(name, lease), status);
      if (status == 200) {
        assertThat(http("billing-api", "services/instances?service=billing", "", 200))
            .contains("billing:1");
        http(name, "leases/revoke", "{'lease':'%s'}".formatted(lease), 200);
      }
      http(name, "config?path=/config/billing/http", "", status);
      http(name, "config/set", "{'path':'/config/billing/http','value':'2'}", 403);
    }
  }

  private String lease(String login) throws IOException {
    String answer = http(login, "leases/create", "{'ttlMillis':40000}", 200);
    return new JsonMapper().readTree(answer).get("lease").asText();
  }

  private String http(String login, String operation, String body, int status) throws IOException {
    HttpsURLConnection call =
        (HttpsURLConnection)
            URI.create("https://" + connect + "/v1/" + operation).toURL().openConnection();
    call.setSSLSocketFactory(
        Certificates.read(TlsFiles.at(root.resolve(login))).context().getSocketFactory());
    if (!body.isEmpty()) {
      call.setDoOutput(true);
      call.setRequestProperty("Content-Type", "application/json");
      call.getOutputStream().write(body.replace('\'', '"').getBytes(UTF_8));
    }
    int found = call.getResponseCode();
    try (InputStream in = found < 400 ? call.getInputStream() : call.getErrorStream()) {
      String answer = new String(in.readAllBytes(), UTF_8);
      assertThat(found).as(operation + ": " + answer).isEqualTo(status);
      return answer;
    }
  }
}
