package io.quorate.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.DataLimits;
import io.quorate.server.access.AclText;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A subtree survives the trip through text, and bad input changes nothing. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class ExportImportTest {
  private static final String ANN = "digest:ann:secret";

  private final String connect;
  private final QuorateClient client;

  ExportImportTest(EmbeddedEnsemble ensemble) {
    connect = ensemble.connectString();
    client = ensemble.client("test");
  }

  private CommandRun run(String... args) {
    return CommandRun.of(connect, args);
  }

  private CommandRun importText(String text, String... args) {
    String[] line = Stream.concat(Stream.of("import"), Stream.of(args)).toArray(String[]::new);
    return CommandRun.withInput(text, connect, line);
  }

  @Tag("smoke")
  @Test
  void export_showsDataListsAndKinds_andImportsToTheSameText() throws InterruptedException {
    client.create("/a", null);
    client.create("/a/text", "ü \"1\"\n".getBytes(UTF_8));
    client.create("/a/text/empty", new byte[0]);
    client.create("/a/text-2", new byte[] {0, 1});
    client.create("/a/latin1", new byte[] {(byte) 0xFC});
    client.create("/a/box", null, CreateMode.CONTAINER);
    client.create("/a/box/é", null, CreateOptions.timeToLive(Duration.ofHours(1)));
    client.create("/a/owned", null, CreateMode.EPHEMERAL);
    client.create("/a/.quorate-missing", null);
    client.create("/a/.quorate-missing/instance", null);
    client.setAcl("/a/text", AclText.parse("world:anyone:r,x509:CN=a,O=b:cd"));

    CommandRun export = run("export", "/a");

    assertThat(export.out())
        .isEqualTo(
            """
            {"path":"/"}
            {"path":"/box","container":true}
            {"path":"/box/é","ttlMillis":3600000}
            {"path":"/latin1","base64":"/A=="}
            {"path":"/text","data":"ü \\"1\\"\\n","acl":["world:anyone:r","x509:CN=a,O=b:cd"]}
            {"path":"/text/empty","data":"","acl":["world:anyone:cdrwa"]}
            {"path":"/text-2","base64":"AAE="}
            """);
    assertThat(export.err()).startsWith("Reading ").contains(" from the servers...\n");
    assertThat(export.messages()).isEqualTo("exported 7 znodes, left out 3 ephemeral ones\n");
    assertThat(importText(export.out(), "/b", "-").messages())
        .isEqualTo("created 7 znodes, updated 0, left 0 unchanged\n");
    assertThat(run("export", "/b").out()).isEqualTo(export.out());
    assertThat(importText(export.out(), "/b", "-").messages())
        .isEqualTo("created 0 znodes, updated 0, left 7 unchanged\n");
  }

  @Test
  void lineWithoutAList_getsTheFinalListOfItsParent() throws InterruptedException {
    String text =
        """
        {"path":"/","acl":["world:anyone:r"]}
        {"path":"/a"}
        {"path":"/a/b"}
        """;

    assertThat(importText(text, "/inheriting", "-").exitCode()).isZero();

    assertThat(client.getAcl("/inheriting/a").acl()).isEqualTo(Acl.READ_ONLY);
    assertThat(client.getAcl("/inheriting/a/b").acl()).isEqualTo(Acl.READ_ONLY);
  }

  @Test
  void expiry_isKept_andAPassedOneDeletesTheZnode() throws InterruptedException {
    Instant at = Instant.now().plus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS);
    String text =
        """
        {"path":"/","acl":["world:anyone:r"],"expiresAt":"%s"}
        {"path":"/old","expiresAt":"2001-01-01T00:00:00Z"}
        {"path":"/old/child","expiresAt":"2001-01-01T00:00:00Z"}
        """
            .formatted(at);

    assertThat(importText(text, "/expiring", "-").exitCode()).isZero();

    long stored = client.getLifetime("/expiring").expiresAtMillis();
    assertThat(Duration.between(at, Instant.ofEpochMilli(stored)).abs())
        .isLessThan(Duration.ofMinutes(1));
    Await.until("the expiry", () -> run("ls", "/expiring").out().isEmpty());
    String export = run("export", "/expiring").out();
    assertThat(export).contains("\"expiresAt\":\"" + Instant.ofEpochMilli(stored));
    assertThat(importText(text.lines().findFirst().orElseThrow(), "/expiring", "-").messages())
        .contains("left 1 unchanged");
  }

  /** The subtree is so large that the servers delete it before the import has written all to it. */
  @Test
  void subtreeThatExpiresDuringTheImport_isNoFailure() throws InterruptedException {
    String line =
        "{\"path\":\"%s\",\"acl\":[\"world:anyone:r\"],\"expiresAt\":\"2001-01-01T00:00:00Z\"}\n";
    StringBuilder text = new StringBuilder("{\"path\":\"/\"}\n" + line.formatted("/old"));
    for (int i = 0; i < 2_000; i++) {
      text.append(line.formatted("/old/" + i));
    }

    assertThat(importText(text.toString(), "/expired", "-").messages())
        .contains("created 2002 znodes");

    Await.until("the expiry", () -> run("ls", "/expired").out().isEmpty());
  }

  @Test
  void protectedZnodes_needCredentials_andGetTheirOwnListsBack() {
    String hash = Identity.digest("ann", "secret").text();
    String text =
        """
        {"path":"/","acl":["world:anyone:r","%s:ra"]}
        {"path":"/secret","data":"s","acl":["%s:cdrwa"]}
        """
            .formatted(hash, hash);
    assertThat(importText(text, "/guarded", "-", "--auth", "digest:bob:x").exitCode()).isZero();

    assertThat(run("export", "/guarded", "--auth", ANN).out()).isEqualTo(text);
    CommandRun unreadable = run("export", "/guarded/secret");
    assertThat(unreadable.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(unreadable.messages()).contains("/guarded/secret");

    run("set-acl", "/guarded/secret", "world:anyone:r", "--auth", ANN);
    CommandRun masked = run("export", "/guarded");
    assertThat(masked.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(masked.messages()).contains("/guarded: the server hides the password hashes");
    run("set-acl", "/guarded", "world:anyone:r", "--auth", ANN);
  }

  @Test
  void import_showsItsPhasesOnStandardError() {
    CommandRun run = importText("{\"path\":\"/\"}", "/phases", "-");

    assertThat(run.out()).isEmpty();
    assertThat(run.err().lines())
        .containsSubsequence(
            "Reading standard input...",
            "Comparing with the servers...",
            "Writing to the servers...");
  }

  @Test
  void existingZnodeThatDiffers_stopsTheImport_unlessItMayBeOverwritten()
      throws InterruptedException {
    client.create("/e", null);
    client.create("/e/data", new byte[] {'1'});
    client.create("/e/acl", null);
    client.create("/e/expiry", null, CreateOptions.DEFAULT.withExpiry(Duration.ofDays(1)));
    client.create("/e/other", null);
    String text =
        """
        {"path":"/a-new"}
        {"path":"/acl","acl":["world:anyone:r"]}
        {"path":"/data","data":"2"}
        {"path":"/expiry"}
        """;

    CommandRun refused = importText(text, "/e", "-");

    assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(refused.messages())
        .contains("3 existing znodes differ")
        .contains("input:2: /e/acl has another access control list")
        .contains("input:3: /e/data has other data")
        .contains("input:4: /e/expiry has another expiry");
    assertThat(client.exists("/e/a-new")).isEmpty();

    assertThat(importText(text, "--overwrite", "/e", "-").messages())
        .isEqualTo("created 1 znodes, updated 3, left 0 unchanged\n");
    assertThat(run("export", "/e").out())
        .isEqualTo("{\"path\":\"/\"}\n" + text + "{\"path\":\"/other\"}\n");
    assertThat(
            importText("{\"path\":\"/\",\"container\":true}", "--overwrite", "/e", "-").messages())
        .contains("/e is persistent instead of container");
  }

  @Test
  void refusedWrite_namesItsLine_andTheImportCanBeRepeated() throws InterruptedException {
    String text =
        """
        {"path":"/","acl":["world:anyone:r"]}
        {"path":"/n-0000000007","acl":["%s"]}
        """;

    CommandRun refused = importText(text.formatted("auth::r"), "/r", "-");

    assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(refused.messages()).contains("standard input:2: ", "The import is incomplete");
    assertThat(importText(text.formatted("world:anyone:r"), "--overwrite", "/r", "-").messages())
        .contains("created 1 znodes, updated 1", "warning: /r/n-0000000007 looks sequential");
    assertThat(client.getAcl("/r").acl()).isEqualTo(Acl.READ_ONLY);
  }

  @Test
  void subtreeWithManyPagesAndLargeData_isCopied(@TempDir Path directory)
      throws IOException, InterruptedException {
    StringBuilder text = new StringBuilder("{\"path\":\"/\"}\n");
    for (int i = 1000; i < 1600; i++) {
      String data = i % 100 == 0 ? "x".repeat(DataLimits.DATA_BYTES_MAX) : "" + i;
      text.append("{\"path\":\"/%d\",\"data\":\"%s\"}\n".formatted(i, data));
      text.append("{\"path\":\"/%d/child\"}\n".formatted(i));
    }
    Path file = Files.writeString(directory.resolve("large.jsonl"), text);

    assertThat(run("import", "/large", file.toString()).messages()).contains("created 1201 znodes");

    assertThat(run("export", "/large").out().contentEquals(text)).isTrue();
    run("rm", "-r", "/large");
  }

  @Test
  void exportOfTheRoot_leavesOutTheSystemZnodes() throws InterruptedException {
    client.create("/zookeeper-not", null);

    String text = run("export", "/").out();

    assertThat(text).contains("\"/zookeeper-not\"").doesNotContain("\"/zookeeper\"", "/quota");
    assertThat(importText(text, "/", "-").messages()).contains("created 0 znodes, updated 0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"path":"/x"                                 | expected a JSON object, found an error near
          {"path":"/x"} {}                             | expected a JSON object, found an error near
          {"path":"/x","path":"/y"}                    | expected a JSON object, found an error near
          [1]                                          | expected a JSON object, found [1]
          {"data":"1"}                                 | expected a string as path, found none
          {"path":"/../x"}                             | expected a valid path
          {"path":"/"}                                 | expected a new path, found that of line 1
          {"path":"/x/y"}                              | the parent /bad/x does not exist
          {"path":"/x","date":"1"}                     | expected one of the fields
          {"path":"/x","data":1}                       | expected a string as data, found 1
          {"path":"/x","data":"\\ud800"}               | expected Unicode text
          {"path":"/x","data":"","base64":""}          | expected either data or base64
          {"path":"/x","base64":"*"}                   | expected valid base64
          {"path":"/x","acl":[]}                       | expected an array with entries
          {"path":"/x","acl":["world:anyone:z"]}       | expected permissions out of cdrwa
          {"path":"/x","container":"yes"}              | expected true or false
          {"path":"/x","container":true,"ttlMillis":1} | expected either container or ttlMillis
          {"path":"/x","ttlMillis":0}                  | expected a whole number above 0
          {"path":"/x","ttlMillis":2000000000000}      | time to live must be in
          {"path":"/x","acl":["bogus:a:r"]}            | expected known schemes
          {"path":"/x","expiresAt":"soon"}             | expected a time such as
          {"path":"/x","expiresAt":"9999-01-01T00:00:00Z"} | expiry must be in
          """)
  void invalidLine_isReportedWithItsNumber_andNothingIsWritten(String line, String message)
      throws InterruptedException {
    CommandRun run = importText("{\"path\":\"/\"}\n\n" + line + "\n", "/bad", "-");

    assertThat(run.messages()).contains("standard input:3: " + message).hasLineCount(1);
    assertThat(run.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(client.exists("/bad")).isEmpty();
  }
}
