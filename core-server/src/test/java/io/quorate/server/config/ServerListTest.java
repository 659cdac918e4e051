package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerListTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "server.1=a:2888:3888 server.1=a:2888:3888:participant",
        "server.1=a:2888 server.1=a:2888:0:participant",
        "server.01=a:2888:3888:OBSERVER;2181 server.1=a:2888:3888:observer;0.0.0.0:2181",
        "server.1=[::1]:2888:3888;[::1]:2181 server.1=[::1]:2888:3888:participant;[::1]:2181",
        "server.1=a:2888:3888|b:2889:3889:observer;c:2181 server.1=a:2888:3888:observer;c:2181",
      })
  void line_isShownAsInZooKeeper(String given, String shown) {
    assertThat(ServerList.parseLine(given)).hasToString(shown);
  }

  @ParameterizedTest
  @CsvSource({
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
