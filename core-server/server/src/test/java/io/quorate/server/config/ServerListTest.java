package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerListTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "server.1=a:2888:3888 server.1=a:2888:3888:participant",
        "6=a:2888 server.6=a:2888:0:participant",
        "server.1=a:2888 server.1=a:2888:0:participant",
        "server.01=a:2888:3888:OBSERVER;2181 server.1=a:2888:3888:observer;0.0.0.0:2181",
        "server.1=[::1]:2888:3888;[::1]:2181 server.1=[::1]:2888:3888:participant;[::1]:2181",
        "server.1=a:2888:3888|b:2889:3889:observer;c:2181 server.1=a:2888:3888:observer;c:2181",
      })
  void line_isShownAsInZooKeeper(String given, String shown) {
    assertThat(ServerList.parseLine(given)).hasToString(shown);
  }

  /** Each text makes a backtracking parser, or one that sorts for each line, take minutes. */
  @Test
  void hostileText_isRefusedWithoutHanging() {
    List<String> texts = new ArrayList<>();
    for (String start :
        List.of("server.4", "server.4=", "server.4=h:", "server.4=[", "server.4=h:1:2|")) {
      for (String filler : List.of(" ", "1", ":", "|", ";", "[", "1 ", ": ", "\n")) {
        texts.add(start + filler.repeat(1_000_000 / filler.length()) + "x;;");
      }
    }
    texts.add("server.1=h:1\n".repeat(80_000).strip());
    assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        () -> {
          for (String text : texts) {
            assertThatIllegalArgumentException().isThrownBy(() -> ServerList.parseLine(text));
            assertThatIllegalArgumentException()
                .isThrownBy(() -> ServerList.parse(text + "\nversion=0"));
          }
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "server.1=a:1 server.100=0.0.0.0:2:3:observer",
        "server.1=localhost:1 server.100=0.0.0.0:2:3:observer",
        "server.1=localhost:1 server.100=0.0.0.0:2:3"
      })
  void wildcardAddress_isValid_whereItCannotCostTheQuorum(String lines) {
    ServerList list = ServerList.parse(lines.replace(' ', '\n') + "\nversion=0");
    assertThat(list.requireValid().servers()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "server.1=a:1 server.2=0.0.0.0:1 version=0, a host and a port",
    "'', version=HEX",
    "server.1=a:1, version=HEX",
    "version=0, at least one voter",
    "server.1=a:1:2:observer version=0, at least one voter",
    "server.2147483648=a:1 version=0, a server id",
    "server.1=a:1:2:witness version=0, host:2888:3888",
    "server.1=a:1 server.1=b:1 version=0, every id once",
    "server.1=a:1 server.2=a:1 version=0, every address once",
    "server.1=0.0.0.0:1 version=0, a host and a port",
    "server.1=a:0 version=0, a host and a port",
    "server.1=a:1 server.2=localhost:1 version=0, for all servers or for none",
  })
  void invalidList_saysWhatWasExpected(String lines, String expected) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ServerList.parse(lines.replace(' ', '\n')).requireValid())
        .withMessageContaining(expected);
  }
}
