package io.quorate.server.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: neither an editor nor a change of the users file locks anybody out. */
@Tag("slow")
class UsersFileTest {
  @TempDir private Path directory;

  private EmbeddedEnsemble server(Path users) {
    return EmbeddedEnsemble.builder()
        .servers(1)
        .setting("auth.users.file", users.toString())
        .start();
  }

  private static String whoami(EmbeddedEnsemble server, Path token) {
    CommandRun run =
        CommandRun.of(server.connectString(), "whoami", "--token-file", token.toString());
    return run.out() + run.err();
  }

  private CommandRun user(String line) {
    return CommandRun.of("", ("user " + line.replace("DIR", directory.toString())).split(" "));
  }

  @Test
  void fileOfAnotherKind_isNotChanged() throws IOException {
    Path other = Files.writeString(directory.resolve("quorate.conf"), "server.id = 1\n");

    assertThat(user("ann --new-token DIR/ann --users DIR/quorate.conf").err())
        .contains("quorate.conf:1: expected a name and a hash");

    assertThat(other).hasContent("server.id = 1");
    assertThat(directory.resolve("ann")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, true", "UTF-16LE, true", "ISO-8859-1, false"})
  void usersAndTokens_asEditorsSaveThem_logIn(Charset charset, boolean hasMark) throws IOException {
    String mark = hasMark ? "\uFEFF" : "";
    String lines = Users.tokenLine("ann", "of-ann") + "\r\n# Jörg\r\n";
    Path users = Files.writeString(directory.resolve("users"), mark + lines, charset);
    Path token = Files.writeString(directory.resolve("token"), mark + "of-ann\r\n", charset);

    try (EmbeddedEnsemble server = server(users)) {
      assertThat(whoami(server, token)).contains("user:ann");
    }
  }

  @Test
  void command_replacesTheFile_whileOthersLogIn() throws Exception {
    Path users = directory.resolve("users");
    assertThat(user("ann --new-token DIR/ann --users DIR/users").err()).isEmpty();
    Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rw-r-----"));
    try (EmbeddedEnsemble server = server(users)) {
      CompletableFuture<?> changes =
          CompletableFuture.runAsync(
              () ->
                  IntStream.range(0, 30)
                      .forEach(i -> user("bob --users DIR/users --new-token DIR/bob" + i)),
              task -> new Thread(task).start());
      do {
        assertThat(whoami(server, directory.resolve("ann"))).contains("user:ann");
      } while (!changes.isDone());

      user("bob --add --users DIR/users --new-token DIR/second");
      assertThat(whoami(server, directory.resolve("bob28"))).doesNotContain("user:bob");
      assertThat(whoami(server, directory.resolve("bob29"))).contains("user:bob");
      assertThat(whoami(server, directory.resolve("second"))).contains("user:bob");

      assertThat(user("bob --remove --users DIR/users").exitCode()).isZero();
      assertThat(user("bob --remove --users DIR/users").err()).contains("has no user 'bob'");
    }
    assertThat(Files.readAllLines(users)).singleElement().asString().startsWith("ann ");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(users)))
        .isEqualTo("rw-r-----");
  }
}
