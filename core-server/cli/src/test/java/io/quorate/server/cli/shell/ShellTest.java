package io.quorate.server.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.Terminal;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Goal: the shell works for scripts and for people. Method: piped input, and a real terminal. */
@QuorateEnsemble(servers = 1)
class ShellTest {
  private static final String CTRL_D = "\004";

  private final EmbeddedEnsemble ensemble;

  ShellTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  @Test
  void script_runsInOneSession_untilACommandFails() throws InterruptedException {
    CommandRun run =
        shell(
            """
            # a comment, then an empty line

            create -p -e /script/mine '{"a": "b\\n!"}'
            get /script/mine
            get /script/none
            create /script/late
            """);

    assertThat(run.out()).isEqualTo("/script/mine\n{\"a\": \"b\\n!\"}\n");
    assertThat(run.err()).isEqualTo("quorate get: get /script/none: no such znode\n");
    assertThat(run.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(ensemble.client("test").children("/script").names()).isEmpty();
  }

  @Test
  void paths_areRelativeToTheCurrentDirectory() {
    CommandRun run =
        shell(
            """
            create -p /cd/a/b 1
            cd /cd/a/
            ls
            list --count
            get ./b/
            create --sequential b/
            config set ../limit 5
            cd ..
            config get limit
            cd
            get cd/limit
            cd missing
            """);

    assertThat(run.out().lines())
        .containsExactly(
            "/cd/a/b",
            "b",
            "1",
            "1",
            "/cd/a/b/0000000000",
            "Unchecked: nobody has checked /cd/limit.",
            "Stored release 1.",
            "No running process reports that it uses this change.",
            "5",
            "5");
    assertThat(run.err()).isEqualTo("quorate cd: znode /missing does not exist\n");
  }

  @Test
  void rm_refusesAPathThatDoesNotEndWithAName() throws InterruptedException {
    assertThat(shell("create -p /kept/a/b").exitCode()).isZero();

    for (String path : new String[] {".", "..", "../", "b/..", "/kept/"}) {
      CommandRun run = shell("cd /kept/a\nrm -r " + path);

      assertThat(run.exitCode()).as(path).isEqualTo(ExitCodes.USAGE);
      assertThat(run.err()).contains("If you mean /kept");
    }
    // A script runs "rm -r /kept/$NAME" with an empty variable.
    assertThat(CommandRun.of(ensemble.connectString(), "rm", "-r", "/kept/").exitCode())
        .isEqualTo(ExitCodes.USAGE);
    assertThat(ensemble.client("test").exists("/kept/a/b")).isPresent();
  }

  @Test
  void helpAndSuggestions_fitTheShell() {
    assertThat(shell("help").out())
        .startsWith("Examples:\n  locks ")
        .contains("\n  cd ")
        .doesNotContain("Run servers", "--connect");
    assertThat(shell("help ls").out()).startsWith("Usage: list ").contains("\n  list -R /config\n");
    assertThat(shell("config wacth").err())
        .contains("Did you mean 'watch'", "?\nTry: help config\n");
    assertThat(shell("lock /a true").err()).contains("run 'quorate lock'");
  }

  @Test
  void commands_haveTheCredentialsOfTheShell() {
    CommandRun run = shell("whoami\nexit\nget /none", "--auth", "digest:ann:1");

    assertThat(run.out()).contains("ann");
    assertThat(run.exitCode()).isZero();
  }

  @Test
  void linesThatCannotWorkInAShell_areRefused() {
    for (String line :
        new String[] {
          "ls --connect a:1",
          "lock /a true",
          "elect /a true",
          "register a --port 1 true",
          "shell",
          "set / --file -",
          "get '/a"
        }) {
      assertThat(shell(line).exitCode()).as(line).isEqualTo(ExitCodes.USAGE);
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "script of util-linux provides the terminal")
  void terminal_completesInterruptsAndKeepsAHistory(@TempDir Path home) throws Exception {
    QuorateClient client = ensemble.client("test");
    client.create("/many", null);
    client.multi(
        IntStream.range(1000, 2000)
            .mapToObj(i -> Op.create("/many/n-" + i + "-end", ("value " + i).getBytes(UTF_8)))
            .toList());

    try (Terminal terminal = new Terminal(home, "shell", "--connect", ensemble.connectString())) {
      terminal.expect("quorate /> ");
      terminal.enter("cre\t--ephem\t/mine\r", "/mine\r\n");
      terminal.enter("get /ma\tn-1987\t\r", "value 1987");
      // The first page has only names with n-10. Tab must not insert that prefix.
      terminal.enter("get /many/n\t-1765\t\r", "value 1765");
      terminal.type("watch /mine\r");
      terminal.expect("Ctrl-C ends it");
      terminal.enter(Terminal.CTRL_C, "");
      terminal.type("rm /mine");
      terminal.expect("rm /mine");
      terminal.enter(Terminal.CTRL_C, "");
      terminal.enter("get /mine --auth digest:ann:secret\r", "when you start the shell");

      terminal.enter("list --count /ma\t\r", "1000\r\n");
      terminal.enter("cd ma\t\r", "\r\n");
      terminal.enter("get n-1986\t\r", "value 1986");
      terminal.enter("get ../ma\tn-1985\t\r", "value 1985");
      assertThat(terminal.output()).contains("quorate /many> ");

      terminal.enter("set ../ma\t parent\r", "version = 1");
      client.create("/many/o'n \"e\\", "odd name".getBytes(UTF_8));
      terminal.enter("sync\r", "");
      terminal.enter("get o\t\r", "odd name");

      terminal.enter("list --count\r", "1001\r\n");
      assertThat(client.exists("/mine")).isPresent();

      terminal.type(CTRL_D);
      assertThat(terminal.process.waitFor(30, TimeUnit.SECONDS)).isTrue();
      assertThat(terminal.process.exitValue()).isZero();
    }

    client.sync();
    assertThat(client.exists("/mine")).isEmpty();
    Path history = home.resolve(".quorate_history");
    assertThat(history).content().contains("get /many/n-1987-end").doesNotContain("secret");
    assertThat(Files.getPosixFilePermissions(history))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  private CommandRun shell(String input, String... options) {
    String[] args = Stream.concat(Stream.of("shell"), Stream.of(options)).toArray(String[]::new);
    return CommandRun.withInput(input, ensemble.connectString(), args);
  }
}
