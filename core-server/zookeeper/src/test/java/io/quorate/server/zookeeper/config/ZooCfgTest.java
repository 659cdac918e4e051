package io.quorate.server.zookeeper.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.config.AdminConfig;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigParser;
import io.quorate.server.config.EnsembleConfig;
import io.quorate.server.config.Environment;
import io.quorate.server.config.Need;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.TlsConfig;
import io.quorate.server.config.ZooKeeperConfig;
import io.quorate.server.zookeeper.ZooCfgFiles;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests configuration files from real ZooKeeper installations. */
class ZooCfgTest {
  private static final String SECRET = "quorate.peer.secret=correct horse battery staple\n";

  @TempDir private Path directory;

  private ZooCfg.Translated read(String text, Map<String, String> properties) throws IOException {
    Path file = ZooCfgFiles.write(directory.resolve("zoo.cfg"), text);
    return ZooCfg.read(file, properties, new Environment(Map.of(), "zoo2"));
  }

  private ZooCfg.Translated read(String text) throws IOException {
    return read(text, Map.of());
  }

  private static Path absolute(String path) {
    return Path.of(path).toAbsolutePath();
  }

  /** Parses the equivalent Quorate file. Both files must give the same configuration. */
  private ServerConfig ours(String text) {
    return ConfigParser.parse(
        directory.resolve("quorate.conf"),
        text
            + "client.http = off\n"
            + (text.contains("admin.port") ? "" : "admin.port = 8080\n")
            + (text.contains("zookeeper.words") ? "" : "zookeeper.words = isro, srvr\n")
            + "admin.bind = 0.0.0.0\nzookeeper.commands.path = /commands\n"
            + "zookeeper.enforce.quota = off\ninsecure = yes\n");
  }

  /** A kubelet and Prometheus connect from other addresses, often to the default ports. */
  @ParameterizedTest
  @CsvSource({
    "'', 0.0.0.0:8080 /commands 127.0.0.1:-1, false",
    "admin.serverPort=8081, 0.0.0.0:8081 /commands 127.0.0.1:-1, true",
    "admin.serverAddress=127.0.0.2 admin.commandURL=/zk, 127.0.0.2:8080 /zk 127.0.0.1:-1, false",
    "admin.enableServer=false, 0.0.0.0:-1 /commands 127.0.0.1:-1, false",
    "quorate.admin.port=9181, 127.0.0.1:9181 /commands 127.0.0.1:-1, true",
    "metricsProvider.className=a.PrometheusMetricsProvider, 0.0.0.0:8080 /commands 0.0.0.0:7000,"
        + " false",
    "metricsProvider.httpPort=7001, 0.0.0.0:8080 /commands 0.0.0.0:7001, false",
    "metricsProvider.className=a.NullMetricsProvider metricsProvider.httpPort=7001, 0.0.0.0:8080"
        + " /commands 127.0.0.1:-1, false",
  })
  void httpPorts_haveTheDefaultsOfZooKeeper(String lines, String places, boolean needed)
      throws IOException {
    ZooCfg.Translated read =
        read("clientPort=2181\ndataDir=" + directory + "\n" + lines.replace(' ', '\n'));

    AdminConfig admin = read.config().admin();
    ZooKeeperConfig zooKeeper = read.config().zooKeeper();
    assertThat(
            "%s:%d %s %s:%d"
                .formatted(
                    admin.bind(),
                    admin.port(),
                    zooKeeper.commandsPath(),
                    zooKeeper.metricsBind(),
                    zooKeeper.metricsPort()))
        .isEqualTo(places);
    assertThat(read.namesAdminPort()).isEqualTo(needed);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "zookeeper.sessionRequireClientSASLAuth",
        "zookeeper.DigestAuthenticationProvider.superDigest",
        "java.security.auth.login.config",
        "zookeeper.ssl.crl",
        "zookeeper.superUser.kafka-admin",
        "java.security.krb5.conf",
        "zookeeper.enforce.auth.enabled",
        "zookeeper.skipACL"
      })
  void optionThatOnlyZooKeeperHas_isRefused_alsoAfterItHasStopped(String option)
      throws IOException {
    StartOptions options = read("clientPort=2181\ndataDir=" + directory).options();
    RunningZooKeeper running = new RunningZooKeeper(7, Set.of(option), Set.of());

    assertThatThrownBy(() -> options.check(running, true))
        .hasMessageContainingAll("process 7", "-D" + option)
        .hasMessageNotContaining("=yes");
    options.remember(running);
    assertThatThrownBy(() -> options.check(null, false))
        .hasMessageContainingAll("quorate-options", "-D" + option);
  }

  @Test
  void scriptThatIsNewerThanTheNote_needsAConfirmation() throws IOException {
    Path script = Files.writeString(directory.resolve("java.env"), "A=1");
    Files.setLastModifiedTime(script, FileTime.fromMillis(1_000));
    StartOptions options = read("clientPort=2181\ndataDir=" + directory).options();
    options.remember(new RunningZooKeeper(7, Set.of(), Set.of()));
    options.check(null, true);

    Files.setLastModifiedTime(options.note(), FileTime.fromMillis(0));

    assertThatThrownBy(() -> options.check(null, true)).hasMessageContaining("options.copied");
  }

  @Test
  void optionsOfZooKeeper_areAcceptedIfRepeatedOrOnlyForLogging() throws IOException {
    Files.writeString(directory.resolve("java.env"), "A=1 # never -Dzookeeper.skipACL=yes");
    RunningZooKeeper running =
        new RunningZooKeeper(
            7,
            Set.of(
                "zookeeper.log.dir",
                "zookeeper.jmx.log4j.disable",
                "tickTime",
                "zookeeper.enforceQuota",
                "zookeeper.skipACL"),
            Set.of());
    String cfg = "clientPort=2181\nquorate.zookeeper.skip.acl=off\ndataDir=" + directory + "\n";

    for (ZooCfg.Translated each :
        List.of(
            read(cfg + "enforceQuota=true"), read(cfg, Map.of("zookeeper.enforceQuota", "true")))) {
      assertThatCode(() -> each.options().check(running, true)).doesNotThrowAnyException();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "zk/conf/java.env",
        "zk/conf/zookeeper-env.sh",
        "zk/conf/environment",
        "default/zookeeper"
      })
  void startScriptWithoutARunningZooKeeper_needsAConfirmationAtTheFirstStart(String name)
      throws IOException {
    Path script = directory.resolve(name);
    Files.createDirectories(script.getParent());
    Files.writeString(script, "A=1 # never -Dzookeeper.skipACL=yes");
    Path file = directory.resolve("zk/conf/zoo.cfg");
    StartOptions options = new StartOptions(file, directory.resolve("note"), false, any -> true);

    assertThatThrownBy(() -> options.check(null, true))
        .hasMessageContainingAll(script.toString(), "quorate.options.copied=yes")
        .hasMessageNotContaining("skipACL");
    options.check(null, false);
    new StartOptions(file, options.note(), true, any -> true).check(null, true);
  }

  @Test
  void hardQuotas_refuseOnlyIfAskedTo() throws IOException {
    String cfg = "clientPort=2181\ndataDir=" + directory + "\n";

    assertThat(read(cfg).config().zooKeeper().enforcesQuotas()).isFalse();
    assertThat(read(cfg + "enforceQuota=true\n").config().zooKeeper().enforcesQuotas()).isTrue();
    assertThat(
            read(cfg, Map.of("zookeeper.enforceQuota", "true"))
                .config()
                .zooKeeper()
                .enforcesQuotas())
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"dataDir", "dynamicConfigFile", "ssl.keyStore.location"})
  void pathWithANulCharacter_isRefused(String key) {
    assertThatThrownBy(() -> read("secureClientPort=2281\ndataDir=a\n" + key + "=a\0b"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("paths that this system can open");
  }

  @Test
  void dataDirWithANulCharacter_isRefusedByTheStatusCommandToo() throws IOException {
    Path file = ZooCfgFiles.write(directory.resolve("zoo.cfg"), "dataDir=a\0b");

    assertThatThrownBy(() -> ZooCfg.dataDirIn(file)).isInstanceOf(ConfigException.class);
  }

  /** ZooKeeper's zoo_sample.cfg without its comments. */
  @Test
  void sampleFile_isAServerAlone() throws IOException {
    ZooCfg.Translated translated =
        read(
            """
            # The number of milliseconds of each tick
            tickTime=2000
            initLimit=10
            syncLimit=5
            dataDir=%s
            clientPort=2181
            """
                .formatted(directory));

    assertThat(translated.config())
        .isEqualTo(
            ours(
                """
                server.id = 1
                data.dir = %s/quorate
                client.bind = 0.0.0.0
                client.port = 2181
                ensemble.servers = 1@127.0.0.1:0
                peer.port = 0
                session.timeout.min = 4s
                session.timeout.max = 40s
                sweep.containers.unused = 240000h
                """
                    .formatted(directory)));
    assertThat(translated.config().founds()).isTrue();
    assertThat(translated.notes())
        .hasSize(2)
        .anyMatch(note -> note.contains("zoo.cfg:3: initLimit is not used: "))
        .anyMatch(note -> note.contains("zoo.cfg:4: syncLimit is not used: "));
  }

  @Test
  void ensembleWithObserver_andAllThatHasAMeaning() throws IOException {
    Files.writeString(directory.resolve("myid"), "2\n");
    ZooCfg.Translated translated =
        read(
            """
            tickTime = 500
            dataDir = %s
            dataLogDir = %s/log
            server.1=zoo1:2888:3888;2181
            server.2=zoo2:2888:3888:participant;10.0.0.2:2182
            server.3 = [fd00::3]:2888:3888
            server.4=zoo4:2888:3888:observer;2181
            maxClientCnxns=0
            maxSessionTimeout=60000
            autopurge.snapRetainCount=5
            autopurge.purgeInterval=1
            snapCount=1000
            znode.container.checkIntervalMs=5000
            admin.serverPort=8085
            ssl.keyStore.location=/etc/zk.jks
            some.thing=else
            auth.operators=user:backup
            quorate.log.kept.bytes=1MiB
            quorate.peer.secret=correct horse battery staple
            """
                .formatted(directory, directory),
            Map.of(
                "zookeeper.DigestAuthenticationProvider.superDigest",
                "super:D/InIHSb7yEEbrWz8b9l71RjZJU=",
                "zookeeper.jmx.log4j.disable",
                "true",
                "java.home",
                "/"));

    assertThat(translated.config())
        .isEqualTo(
            ours(
                """
                server.id = 2
                data.dir = %s/quorate
                client.bind = 10.0.0.2
                client.port = 2182
                peer.bind = zoo2
                ensemble.servers = 1@zoo1:2888, 2@zoo2:2888, 3@[fd00::3]:2888, 4@zoo4:2888:observer
                peer.secret = correct horse battery staple
                session.timeout.min = 1s
                session.timeout.max = 60s
                election.timeout = 333ms
                heartbeat.interval = 100ms
                client.connections.per.address.max = 1_000_000
                snapshots.kept = 5
                snapshot.every.commands = 1000
                sweep.containers.interval = 5s
                sweep.containers.unused = 240000h
                admin.port = 8085
                auth.super.digest = super:D/InIHSb7yEEbrWz8b9l71RjZJU=
                log.kept.bytes = 1MiB
                """
                    .formatted(directory)));
    assertThat(translated.config().founds()).isFalse();
    assertThat(translated.zooKeeperLog()).isEqualTo(directory.resolve("log"));
    assertThat(translated.notes())
        .hasSize(7)
        .anyMatch(note -> note.endsWith("its name is quorate.auth.operators"))
        .anyMatch(note -> note.contains("the first of its two ports for other servers: zoo2:2888"))
        .anyMatch(note -> note.contains(":15: ssl.keyStore.location is not used: it needs secure"))
        .anyMatch(note -> note.contains(":16: some.thing is not used: neither"))
        .anyMatch(note -> note.startsWith("-Dzookeeper.jmx.log4j.disable is not used"))
        .anyMatch(note -> note.contains("dataLogDir is not used"))
        .anyMatch(note -> note.contains("autopurge.purgeInterval is not used"));
  }

  @Test
  void securedEnsemble_isTranslated() throws IOException {
    Files.writeString(directory.resolve("myid"), "1");
    Path password = Files.writeString(directory.resolve("password"), "from a file\n");
    ZooCfg.Translated translated =
        read(
            """
            dataDir=%s
            clientPort=2181
            secureClientPort=2281
            server.1=zoo1:2888:3888
            server.2=zoo2:2888:3888
            ssl.keyStore.location=/tls/server.jks
            ssl.keyStore.type=JKS
            ssl.keyStore.passwordPath=%s
            ssl.trustStore.location=/tls/trust.jks
            ssl.enabledProtocols=TLSv1.2,TLSv1.1
            ssl.crl=false
            sslQuorum=true
            ssl.quorum.keyStore.location=/tls/peer.p12
            ssl.quorum.keyStore.password=of the peers
            ssl.quorum.trustStore.location=/tls/peers.pem
            authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
            sessionRequireClientSASLAuth=true
            kerberos.removeRealmFromPrincipal=true
            X509AuthenticationProvider.superUser=CN=ops, O=Shop
            audit.enable=true
            """
                .formatted(directory, password),
            Map.of(
                "java.security.auth.login.config",
                "/etc/jaas.conf",
                "zookeeper.superUser.1",
                "ann"));

    assertThat(translated.config().toText().lines())
        .contains(
            "client.tls = off",
            "client.tls.port = 2281",
            "client.tls.auth = required",
            "tls.protocols = TLSv1.2",
            "peer.tls = required",
            "auth.required = on",
            "auth.required.schemes = sasl",
            "auth.admins = x509:CN=ops,O=Shop; sasl:ann",
            "zookeeper.sasl.jaas = " + absolute("/etc/jaas.conf"),
            "zookeeper.kerberos.remove.realm = on",
            "audit.file = " + directory.resolve("audit.log"));
    TlsConfig tls = translated.config().tls();
    assertThat(tls.files())
        .isEqualTo(
            new TlsFiles(
                absolute("/tls/server.jks"), null, "from a file", absolute("/tls/trust.jks"), ""));
    assertThat(tls.peerFiles())
        .isEqualTo(
            new TlsFiles(
                absolute("/tls/peer.p12"), null, "of the peers", absolute("/tls/peers.pem"), ""));
    assertThat(String.join("\n", translated.notes()))
        .contains("is reduced to [TLSv1.2]")
        .doesNotContain("is not used", "of the peers");
  }

  @Test
  void adminPort_canUseTheCertificateOfTheServers() throws IOException {
    TlsConfig tls =
        read("dataDir="
                + directory
                + "\nclientPort=1\nadmin.forceHttps=true\nssl.quorum.keyStore.location=/q.p12\n")
            .config()
            .tls();

    assertThat(List.of(tls.adminMode(), tls.clientMode(), tls.peerMode()))
        .containsExactly(Need.REQUIRED, Need.OFF, Need.OFF);
    assertThat(tls.certificate()).isEqualTo(absolute("/q.p12"));
  }

  @Test
  void secureClientPortAlone_isTheOnlyPort() throws IOException {
    ServerConfig config =
        read("dataDir="
                + directory
                + "\nsecureClientPort=2281\nssl.keyStore.location=/k.p12\nssl.clientAuth=none\n")
            .config();

    assertThat(config.client().port()).isEqualTo(2281);
    assertThat(config.tls().clientMode()).isEqualTo(Need.REQUIRED);
    assertThat(config.unencryptedPorts()).as("as in ZooKeeper").containsExactly("admin");
  }

  @Test
  void serversInADynamicFile_areFound() throws IOException {
    Files.writeString(directory.resolve("myid"), "1");
    Path dynamic =
        Files.writeString(
            directory.resolve("zoo.cfg.dynamic.100000000"),
            "server.1=127.0.0.1:2888:3888:participant;0.0.0.0:2181\nversion=100000000\n");

    ServerConfig config =
        read("dataDir=" + directory + "\ndynamicConfigFile=" + dynamic + "\n").config();

    assertThat(config.client().port()).isEqualTo(2181);
    assertThat(config.ensemble().servers()).hasSize(1);
  }

  @Test
  void allThatIsWrong_isSaidAtOnce_inTheWordsOfTheFile() {
    assertThatThrownBy(
            () ->
                read(
                    """
                    dataDir=%s
                    clientPort=x
                    tickTime=two
                    server.one=a:2888:3888
                    server.1=a
                    server.2=c:2888:3888
                    server.3=0.0.0.0:2888:3888
                    quorate.log.kept.byte=1MiB
                    """
                        .formatted(directory)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(
            "zoo.cfg:2: clientPort: expected a whole number from 0 to 65535, found \"x\"")
        .hasMessageContaining("zoo.cfg:3: tickTime: expected a whole number, found \"two\"")
        .hasMessageContaining(
            "zoo.cfg:4: server.one: expected a server id from 0 to 2147483647, found one")
        .hasMessageContaining("zoo.cfg:5: server.1: expected host:2888:3888")
        .hasMessageContaining(
            "zoo.cfg:7: server.3: expected a name or an address at which this server reaches")
        .hasMessageContaining("myid: expected the number of this server in " + directory)
        .hasMessageContaining("such as quorate.log.kept.bytes, found an unknown one");
  }

  /** ZooKeeper takes them all. */
  @Test
  void numbersBeyondOurRange_countAsTheNearest_andAreListed() throws IOException {
    ZooCfg.Translated translated =
        read(
            """
            dataDir=%s
            clientPort=2181
            tickTime=50
            maxSessionTimeout=2147483647
            maxClientCnxns=-1
            snapCount=10
            autopurge.snapRetainCount=500
            """
                .formatted(directory));

    assertThat(translated.config())
        .isEqualTo(
            ours(
                """
                server.id = 1
                data.dir = %s/quorate
                client.bind = 0.0.0.0
                ensemble.servers = 1@127.0.0.1:0
                peer.port = 0
                session.timeout.min = 150ms
                session.timeout.max = 168h
                election.timeout = 50ms
                heartbeat.interval = 16ms
                client.connections.per.address.max = 1_000_000
                snapshot.every.commands = 100
                snapshots.kept = 100
                sweep.containers.unused = 240000h
                """
                    .formatted(directory)));
    assertThat(translated.notes())
        .hasSize(4)
        .anyMatch(note -> note.contains(":3: tickTime: session.timeout.min is set to 150ms"))
        .anyMatch(
            note ->
                note.contains(":4: maxSessionTimeout: session.timeout.max is set to 604800000ms"))
        .anyMatch(note -> note.contains(":6: snapCount: snapshot.every.commands is set to 100 "))
        .anyMatch(
            note -> note.contains(":7: autopurge.snapRetainCount: snapshots.kept is set to 100 "));
  }

  /**
   * Container setups use 0.0.0.0 for the local server and long names for the others. The machine
   * itself knows only its short name, or none.
   */
  @ParameterizedTest
  @ValueSource(strings = {"zoo2", ""})
  void ownServerAtAllAddresses_needsNoNameThatTheOthersKnow(String hostName) throws IOException {
    Files.writeString(directory.resolve("myid"), "2");
    String file =
        """
        dataDir=%s
        server.1=zoo1.headless:2888:3888;2181
        server.2=%s:2888:3888;2181
        server.3=zoo3.headless:2888:3888;2181
        """
            + SECRET;
    Path own = directory.resolve("zoo.cfg");
    ZooCfgFiles.write(own, file.formatted(directory, "0.0.0.0"));
    ServerConfig config = ZooCfg.read(own, Map.of(), new Environment(Map.of(), hostName)).config();
    EnsembleConfig others = read(file.formatted(directory, "zoo2.headless")).config().ensemble();

    assertThat(config.ensemble().secret()).isEqualTo(others.secret());
    assertThat(config.ensemble().bind()).isEqualTo("0.0.0.0");
    assertThat(config.ensemble().servers().get(1).address().host())
        .isEqualTo(hostName.isEmpty() ? "127.0.0.1" : hostName);
    assertThat(config.zooKeeper().clientAddresses())
        .as("addresses that every client can use")
        .hasSize(hostName.isEmpty() ? 0 : 3);
  }

  @ParameterizedTest
  @CsvSource({"zoo1, zoo2", "127.0.0.1, zoo2", "0.0.0.0, 127.0.0.1"})
  void serversBeyondLoopback_needASecret(String own, String other) throws IOException {
    Files.writeString(directory.resolve("myid"), "1");
    String file =
        "dataDir=%s\nclientPort=1\nserver.1=%s:2:3\nserver.2=%s:4:5\n"
            .formatted(directory, own, other);

    assertThatThrownBy(() -> read(file))
        .isInstanceOf(ConfigException.class)
        .message()
        .containsOnlyOnce("quorate.peer.secret.file=FILE")
        .contains("quorate.peer.secret.optional=on");
    assertThat(read(file + SECRET).config().authenticatesPeers()).isTrue();
  }

  /** A running server without a secret accepts such a member, so it must also start with it. */
  @Test
  void otherServerAtAllAddresses_needsNoSecret() throws IOException {
    Files.writeString(directory.resolve("myid"), "1");
    String file = "dataDir=%s\nserver.1=127.0.0.1:2:3;1\nserver.2=0.0.0.0:4:5:observer\n";

    assertThat(read(file.formatted(directory)).config().ensemble().bind()).isEqualTo("127.0.0.1");
  }

  @Test
  void onlyServerAtAllAddresses_isForThisMachine() throws IOException {
    EnsembleConfig alone =
        read("dataDir=" + directory + "\nserver.1=0.0.0.0:2888:3888;2181\n").config().ensemble();
    assertThat(alone.servers()).containsExactly(PeerAddress.parse("1@127.0.0.1:2888"));
    assertThat(alone.bind()).isEqualTo("127.0.0.1");
  }

  @ParameterizedTest
  @CsvSource({
    "0,      0,     1,   2, 0, 1, 2",
    "002,    0,     1,   2, 0, 1, 2",
    "1001,   1000,  1001, 1002, 1000, 1001, 1002",
    "1000,   0,     255, 1000, 0, 255, 1000",
    "1,      01,    2,   003, 1, 2, 3",
  })
  void everyId_isTaken(
      String myid, String one, String two, String three, int ourOne, int ourTwo, int ourThree)
      throws IOException {
    Files.writeString(directory.resolve("myid"), myid + "\n" + myid + "\n");
    ServerConfig config =
        read("dataDir=%s\nclientPort=1\nserver.%s=a:2:3\nserver.%s=b:2:3\nserver.%s=c:2:3\n%s"
                .formatted(directory, one, two, three, SECRET))
            .config();

    assertThat(config.ensemble().servers())
        .containsExactlyInAnyOrder(
            PeerAddress.parse(ourOne + "@a:2"),
            PeerAddress.parse(ourTwo + "@b:2"),
            PeerAddress.parse(ourThree + "@c:2"));
    Map<Integer, Integer> ours =
        Map.of(
            Integer.parseInt(one),
            ourOne,
            Integer.parseInt(two),
            ourTwo,
            Integer.parseInt(three),
            ourThree);
    assertThat(config.serverId()).isEqualTo(ours.get(Integer.parseInt(myid)));
  }

  @Test
  void largerBuffers_areSaidToHaveNoCounterpart() throws IOException {
    ZooCfg.Translated translated =
        read("dataDir=" + directory + "\nclientPort=1\n", Map.of("jute.maxbuffer", "4194304"));
    assertThat(translated.notes())
        .containsExactly(
            "-Djute.maxbuffer is not used: there is no such setting, data has at"
                + " most 1 MiB; larger znodes must be split or moved elsewhere before the import");
  }

  @Test
  void protectionThatQuorateLacks_preventsTheStart() throws IOException {
    String base = "dataDir=" + directory + "\nclientPort=2181\n";
    String sasl = "quorum.auth.serverRequireSasl";
    for (String name : List.of("ssl.crl", "ssl.ocsp", "ssl.quorum.crl", "ssl.quorum.ocsp", sasl)) {
      assertThatThrownBy(() -> read(base + name + "=true\n"))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining(name);
    }
    String secret = "quorate.peer.secret=" + "s".repeat(32) + "\n";
    assertThat(read(base + sasl + "=true\n" + secret).config().authenticatesPeers()).isTrue();
  }

  @Test
  void fileThatIsNone_isSaid() {
    assertThatThrownBy(() -> ZooCfg.read(directory.resolve("none.cfg"), Environment.EMPTY))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("expected a zoo.cfg, found none of that name");
  }
}
