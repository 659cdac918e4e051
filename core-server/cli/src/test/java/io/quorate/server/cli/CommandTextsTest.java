package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.server.access.AclText;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.StopSignal;
import io.quorate.server.config.Environment;
import io.quorate.server.statemachine.QuotaLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: the command line parses access control lists, quotas and credentials correctly. */
class CommandTextsTest {

  @Test
  void acl_isReadAndWrittenInOneForm() {
    String text =
        "world:anyone:r,x509:CN=a,O=b:r,digest:ann:h=:cdrwa,ip:fd00::/8:rw,auth::a,world:anyone:";
    assertThat(AclText.parse(text))
        .containsExactly(
            new Acl(Acl.READ, Identity.ANYONE),
            new Acl(Acl.READ, new Identity("x509", "CN=a,O=b")),
            new Acl(Acl.ALL, new Identity("digest", "ann:h=")),
            new Acl(Acl.READ | Acl.WRITE, new Identity("ip", "fd00::/8")),
            new Acl(Acl.ADMIN, new Identity("auth", "")),
            new Acl(0, Identity.ANYONE));
    assertThat(String.join(",", AclText.parse(text).stream().map(AclText::of).toList()))
        .isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "world", "world:anyone", ":x:r", "a:b:r,", "a:b:q"})
  void aclThatIsNone_isRefused(String text) {
    assertThatThrownBy(() -> AclText.parse(text)).isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          count=5,bytes=-1                                        | 5  | -1 | -1 | -1
          count=-1,bytes=-1=;byteHardLimit=100;countHardLimit=7   | -1 | -1 | 7  | 100
          count=1,bytes=2=;countHardLimit=3                       | 1  | 2  | 3  | -1
          nonsense                                                | -1 | -1 | -1 | -1
          """)
  void quota_isReadInZooKeepersForm(
      String text, long count, long bytes, long countHard, long bytesHard) {
    QuotaLimits limits = QuotaLimits.parse(text.getBytes(US_ASCII));
    assertThat(limits).isEqualTo(new QuotaLimits(count, bytes, countHard, bytesHard));
    assertThat(QuotaLimits.parse(limits.encode())).isEqualTo(limits);
    if (text.startsWith("count")) {
      assertThat(limits.encode()).asString(US_ASCII).isEqualTo(text);
    }
  }

  @Test
  void credentials_comeFromTheNearestPlaceThatNamesAny(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("auth");
    Files.writeString(file, "digest:ann:1\n\ndigest:bob:2\n");
    assertThat(credentials("sync")).containsExactly("env:3");
    assertThat(credentials("--auth", "digest:outer:4", "sync")).containsExactly("outer:4");
    assertThat(
            credentials("--auth", "digest:outer:4", "sync", "--auth", "digest:a:5", "--auth=ip:6"))
        .containsExactly("a:5", "6");
    assertThat(credentials("sync", "--auth-file", file.toString()))
        .containsExactly("ann:1", "bob:2");
    assertThatThrownBy(() -> credentials("sync", "--auth", "secret-without-colon"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("secret");
  }

  private static List<String> credentials(String... arguments) {
    CliContext context =
        new CliContext(
            System.out,
            System.err,
            new ByteArrayInputStream(new byte[0]),
            new Environment(Map.of("QUORATE_AUTH", "digest:env:3"), ""),
            false,
            () -> false,
            new StopSignal());
    QuorateCommand quorate = new QuorateCommand(context);
    Commands.parser(quorate).parseArgs(arguments);
    return quorate.client.credentials().stream()
        .map(credential -> new String(credential.bytes(), US_ASCII))
        .toList();
  }
}
