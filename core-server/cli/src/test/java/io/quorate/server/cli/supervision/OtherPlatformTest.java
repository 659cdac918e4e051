package io.quorate.server.cli.supervision;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.CommandTree;
import io.quorate.server.cli.ProgramFixture;
import io.quorate.server.cli.io.ExitCodes;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Goal: where the watchdog cannot work, no command takes a lock or runs a program. */
@Tag("slow")
class OtherPlatformTest {
  /** Returns an example of each command that takes a program. */
  static List<String> examples() {
    List<String> examples =
        CommandTree.commands()
            .filter(
                command ->
                    command.positionalParameters().stream()
                        .anyMatch(parameter -> parameter.paramLabel().equals("COMMAND")))
            .map(
                command ->
                    Stream.of(command.usageMessage().footer())
                        .filter(example -> example.contains(" -- "))
                        .findFirst()
                        .orElseThrow())
            .toList();
    assertThat(examples).hasSizeGreaterThanOrEqualTo(4);
    return examples;
  }

  @ParameterizedTest
  @MethodSource("examples")
  void command_refusesBeforeItConnects(String example, @TempDir Path directory) throws Exception {
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress("127.0.0.1", 0)).configureBlocking(false);
      ProcessBuilder builder =
          CommandRun.process(example.substring("quorate ".length()).split(" +"));
      builder.command().add(1, "-Dos.name=Mac OS X");
      builder.environment().put("QUORATE_CONNECT", "127.0.0.1:" + server.socket().getLocalPort());
      Process process = builder.directory(directory.toFile()).start();
      try {
        assertThat(ProgramFixture.exitCode(process)).isEqualTo(ExitCodes.USAGE);
        assertThat(process.getErrorStream()).asString(UTF_8).contains("needs Linux", "Mac OS X");
        assertThat(server.accept()).isNull();
        assertThat(directory).isEmptyDirectory();
      } finally {
        process.destroyForcibly();
      }
    }
  }
}
