package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.server.security.Users;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

/** The audit log of running servers. */
class AuditTest extends SecurityFixture {
  private Path file(int id) {
    return directory.resolve("audit-" + id + ".log");
  }

  private List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of(); // it is being rotated
    }
  }

  /**
   * Waits for a line with the path {@code last}, and returns "operation path result" of all with a
   * path.
   */
  private List<String> operationsUpTo(String last, int id) {
    Await.until(
        () -> last + " in " + lines(file(id)),
        () -> lines(file(id)).stream().anyMatch(line -> line.contains('"' + last + '"')));
    Pattern fields =
        Pattern.compile("\"operation\":\"(\\w+)\",\"path\":\"([^\"]*)\".*\"result\":\"(\\w+)\"");
    return lines(file(id)).stream()
        .flatMap(line -> fields.matcher(line).results())
        .map(found -> found.group(1) + " " + found.group(2) + " " + found.group(3))
        .toList();
  }

  @Test
  void line_saysWhoDidWhatFromWhere() throws Exception {
    startWithTls("audit.file", file(1));
    QuorateClient client = ensemble.client(builder().tls(certificate("app")));

    long zxid =
        client.create("/a\"b", null, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL)).stat().czxid();

    Await.until("two lines", () -> lines(file(1)).size() == 2);
    assertThat(lines(file(1)).get(0))
        .contains("\"identities\":[\"x509:CN=app\"],\"operation\":\"connect\"");
    assertThat(lines(file(1)).get(1).replaceFirst("20[-0-9T:.]+Z", "TIME"))
        .isEqualTo(
            """
            {"time":"TIME","zxid":"0x%x","session":"0x%x","address":"127.0.0.1","identities":["x509:CN=app"],\
            "operation":"create","path":"/a\\"b","acl":["auth::cdrwa"],"result":"ok"}\
            """
                .formatted(zxid, client.sessionId()));
    if (!OS.WINDOWS.isCurrentOs()) { // Windows has no file modes
      assertThat(Files.getPosixFilePermissions(file(1)))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
  }

  @Test
  void everyServer_logsEachWriteOnce_evenAfterARestart() throws Exception {
    for (int id = 1; id <= 3; id++) {
      settings.put(id, new Object[] {"audit.file", file(id)});
    }
    start(3);
    QuorateClient client = ensemble.client(builder());
    client.create("/a", null, CreateOptions.DEFAULT.withAcl(Acl.READ_ONLY));
    client.get("/a");
    assertThatThrownBy(() -> client.multi(List.of(Op.create("/b", null), Op.set("/a", null))))
        .isInstanceOf(NoAuthException.class);
    try (QuorateClient brief = builder().build()) {
      brief.create("/e", null, CreateOptions.of(CreateMode.EPHEMERAL));
    }

    for (int id : ensemble.ids()) {
      ensemble.restart(id);
      ensemble.awaitServing();
    }
    client.create("/end", null);

    for (int id : ensemble.ids()) {
      assertThat(operationsUpTo("/end", id))
          .containsExactly(
              "create /a ok",
              "create /b multi_aborted",
              "set /a no_auth",
              "create /e ok",
              "delete /e ok",
              "create /end ok");
    }
  }

  @Test
  void newEnsemble_isLoggedInTheOldFile() throws Exception {
    Files.writeString(
        file(1), "{\"time\":\"2020-01-01T00:00:00Z\",\"zxid\":\"0x900000000\"}\n{\"time\":\"torn");
    start(1, "audit.file", file(1));
    ensemble.client(builder()).create("/a", null);

    assertThat(operationsUpTo("/a", 1)).containsExactly("create /a ok");
    assertThat(lines(file(1)).get(1)).isEqualTo("{\"time\":\"torn");
  }

  @Test
  void filters_selectPathsIdentitiesAndReads() throws Exception {
    startWithTls(
        "audit.file",
        file(1),
        "audit.reads",
        "on",
        "audit.paths",
        "/app, /end",
        "audit.paths.excluded",
        "/app/locks",
        "audit.identities.excluded",
        "x509:CN=robot");
    QuorateClient client = ensemble.client(builder().tls(certificate("app")));
    for (String path : List.of("/app", "/apple", "/app/locks", "/app/locks/1", "/app/locksmith")) {
      client.create(path, null);
    }
    ensemble.client(builder().tls(certificate("robot"))).set("/app", null);
    client.get("/app");
    client.create("/end", null);

    assertThat(operationsUpTo("/end", 1))
        .containsExactly(
            "create /app ok", "create /app/locksmith ok", "get /app ok", "create /end ok");
  }

  @Test
  void acl_appearsWithoutTheHashOfAPassword() throws Exception {
    start(1, "audit.file", file(1));
    List<Acl> acl = List.of(new Acl(Acl.READ, new Identity("digest", "ann:h4sh")));

    ensemble.client(builder()).create("/a", null, CreateOptions.DEFAULT.withAcl(acl));

    assertThat(operationsUpTo("/a", 1)).containsExactly("create /a ok");
    assertThat(Files.readString(file(1))).contains("digest:ann:x:r").doesNotContain("h4sh");
  }

  @Test
  void inventedIdentities_neitherHideAWrite_norRevealAPassword() throws Exception {
    start(1, "audit.file", file(1));
    QuorateClientBuilder builder = builder().credential("digest", "pl4nted");
    for (int i = 0; i < 150; i++) {
      builder.credential("digest", i + "x".repeat(60) + ":p");
    }
    List<Op> ops = new ArrayList<>(Collections.nCopies(4_000, Op.set("/", null)));
    ops.add(Op.create("/hidden", null));
    QuorateClient client = ensemble.client(builder);

    client.multi(ops);
    client.setAcl("/hidden", List.of(new Acl(Acl.ALL, new Identity("auth", "ann:pl4nted"))));
    assertThatThrownBy(() -> client.delete("/" + "x".repeat(4_000)))
        .isInstanceOf(NoNodeException.class);
    client.create("/end", null);

    assertThat(operationsUpTo("/end", 1))
        .hasSize(4_004)
        .contains("create /hidden ok", "setAcl /hidden ok");
    assertThat(lines(file(1))).allMatch(line -> line.length() < 1_600 && !line.contains("pl4nted"));
  }

  @Test
  void failedLogin_isLogged() throws Exception {
    start(
        1,
        "audit.file",
        file(1),
        "auth.users.file",
        Files.writeString(directory.resolve("users"), Users.passwordLine("ann", "right", 10)));
    assertRefused(builder().password("ann", "wrong"), "AUTH_FAILED");

    Await.until("a line", () -> !lines(file(1)).isEmpty());
    assertThat(lines(file(1)).get(0))
        .contains(
            "\"address\":\"127.0.0.1\",\"identities\":[\"user:ann\"],\"operation\":\"login\",\"result\":\"auth_failed\"");
  }

  @Test
  void fullFile_isRotated_andOldOnesAreDeleted() throws Exception {
    start(1, "audit.file", file(1), "audit.file.bytes", "4KiB", "audit.files.kept", "2");
    try (QuorateClient client = builder().build()) {
      for (int i = 0; i < 300; i++) {
        client.create("/n" + i, null);
      }
    }
    ensemble.stop(1);

    List<String> all = new ArrayList<>();
    for (String suffix : List.of(".2", ".1", "")) {
      all.addAll(Files.readAllLines(Path.of(file(1) + suffix)));
    }
    assertThat(Path.of(file(1) + ".3")).doesNotExist();
    for (int back = 1; back < all.size(); back++) {
      assertThat(all.get(all.size() - 1 - back)).contains("\"/n" + (300 - back) + "\"");
    }
  }

  @Test
  void fileThatCannotBeWritten_stopsNoClient_andLeavesAGap() throws Exception {
    start(1, "audit.file", file(1));
    QuorateClient client = ensemble.client(builder());
    client.create("/before", null);
    operationsUpTo("/before", 1);
    Files.delete(file(1));
    Files.createDirectory(file(1));

    client.create("/lost", null);
    log.await("ERROR The audit log loses lines");
    Files.delete(file(1));

    Await.until(
        "a gap",
        () ->
            lines(file(1))
                .toString()
                .contains("\"operation\":\"gap\",\"detail\":\"1 lines were lost"));
    assertThat(gauge("quorate.server.audit.lost")).isEqualTo(1);
  }
}
