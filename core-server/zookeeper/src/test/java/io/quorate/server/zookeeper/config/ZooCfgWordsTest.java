package io.quorate.server.zookeeper.config;

import static io.quorate.server.config.FourLetterWord.ISRO;
import static io.quorate.server.config.FourLetterWord.MNTR;
import static io.quorate.server.config.FourLetterWord.RUOK;
import static io.quorate.server.config.FourLetterWord.SRVR;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.Environment;
import io.quorate.server.config.FourLetterWord;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ZooKeeperConfig;
import io.quorate.server.zookeeper.ZooCfgFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the zoo.cfg settings for four-letter words, read-only mode and client addresses. */
class ZooCfgWordsTest {
  @TempDir private Path directory;

  private ZooKeeperConfig read(String text, Map<String, String> properties) throws IOException {
    Files.writeString(directory.resolve("myid"), "1");
    String common =
        "dataDir=%s\nstandaloneEnabled=false\nserver.1=n1:2888:3888;2181\n".formatted(directory);
    Path file =
        ZooCfgFiles.write(
            directory.resolve("zoo.cfg"),
            common + "quorate.peer.secret=correct horse battery staple\n" + text);
    return ZooCfg.read(file, properties, new Environment(Map.of(), "n1")).config().zooKeeper();
  }

  private Set<FourLetterWord> words(String whitelist) throws IOException {
    return read("4lw.commands.whitelist=" + whitelist, Map.of()).words();
  }

  /** The expected values were observed on a real ZooKeeper server. */
  @Test
  void whitelist_isReadAsByZooKeeper() throws IOException {
    assertThat(words("mntr, ruok")).isEqualTo(EnumSet.of(SRVR, MNTR, RUOK));
    assertThat(words("ruok, lead")).as("there is no lead").isEqualTo(EnumSet.of(SRVR, RUOK));
    assertThat(words("ruok, *")).isEqualTo(FourLetterWord.all());
    assertThat(words("")).isEqualTo(EnumSet.of(SRVR));
    assertThat(read("", Map.of()))
        .isEqualTo(
            ServerConfig.of(
                    "zookeeper.words",
                    EnumSet.of(SRVR, ISRO),
                    "zookeeper.commands.path",
                    "/commands",
                    "zookeeper.enforce.quota",
                    "off",
                    "zookeeper.client.addresses",
                    "1@n1:2181")
                .zooKeeper());
  }

  @ParameterizedTest
  @ValueSource(strings = {"readonlymode.enabled", "zookeeper.readonlymode.enabled"})
  void readOnlyMode_isAPropertyOfTheJvm(String name) throws IOException {
    assertThat(read("", Map.of(name, "true")).readOnlyMode()).isTrue();
    assertThat(read("", Map.of(name, "false")).readOnlyMode()).isFalse();
  }

  @Test
  void addressesForClients_areToldIfAllAreKnown() throws IOException {
    assertThat(read("server.2=n2:2888:3888;n2c:2182", Map.of()).clientAddresses())
        .containsExactly(PeerAddress.parse("1@n1:2181"), PeerAddress.parse("2@n2c:2182"));
    assertThat(read("server.2=n2:2888:3888", Map.of()).clientAddresses()).isEmpty();
  }
}
