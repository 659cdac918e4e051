package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: each setting reaches its component, whether it is set in a file or in code. */
class ServerConfigTest {
  private static final Path FILE = Path.of("/etc/quorate/q.conf");

  @Test
  void everySetting_isReadAndPrintedAsWritten() {
    String text =
        """
        server.id = 2
        data.dir = %s
        limits.memory.budget = 1GiB
        ensemble.servers = 1@n1:12888, 2@n2:12888, 3@[2001:db8::3]:12888
        peer.bind = 10.0.0.2
        peer.port = 12888
        peer.secret = correct horse # battery
        peer.secret.optional = on
        election.timeout = 1500ms
        heartbeat.interval = 200ms
        ensemble.founding.delay = 5s
        ensemble.wait.when.removed = on
        client.bind = 0.0.0.0
        client.port = 12181
        client.http = off
        session.timeout.min = 5s
        session.timeout.max = 2m
        client.connections.max = 500
        client.connections.per.address.max = 50
        client.handshake.timeout = 2s
        client.pending.requests.max = 100
        client.writes.in.flight.max = 64
        client.outbound.bytes.max = 2MiB
        tls.certificate = %s
        tls.password = changeit
        tls.trust = %s
        tls.protocols = TLSv1.3
        client.tls = optional
        client.tls.port = 2281
        client.tls.auth = required
        client.tls.handshakes.max = 10
        insecure = on
        auth.required = on
        auth.required.schemes = x509, user
        auth.open.root = on
        auth.jwt.audience = locks
        auth.admins = user:ann; x509:CN=ops,O=Shop
        auth.super.digest = super:D/InIHSb7yEEbrWz8b9l71RjZJU=
        limits.identity.sessions = 100; x509:CN=a b 10
        limits.identity.requests = off
        limits.identity.bytes = 1MiB
        journal.bytes.max = 8MiB
        audit.file.bytes = 1MiB
        audit.files.kept = 2
        audit.reads = on
        audit.paths = /a, /b
        log.segment.bytes = 16MiB
        log.kept.bytes = 0B
        snapshot.every.commands = 10000
        snapshot.every.bytes = 32MiB
        snapshot.write.rate = 8MiB
        snapshots.kept = 5
        storage.disk.reserve = 256MiB
        watch.history.changes.max = 0
        watch.history.bytes.max = 1MiB
        sweep.due.interval = 100ms
        sweep.containers.interval = 2m
        sweep.containers.unused = 1h
        sweep.batch.max = 10
        zookeeper.words = mntr, ruok
        zookeeper.commands.path = /commands
        zookeeper.metrics.bind = 10.0.0.3
        zookeeper.metrics.port = 7000
        zookeeper.read.only = on
        zookeeper.enforce.quota = off
        zookeeper.client.addresses = 1@n1:2181, 2@n2:2181, 3@n3:2181
        zookeeper.reconfig = on
        zookeeper.skip.acl = off
        zookeeper.sasl.section = Zoo
        zookeeper.sasl.allow.failed = off
        zookeeper.kerberos.remove.host = on
        zookeeper.kerberos.remove.realm = on
        admin.bind = 10.0.0.3
        admin.port = off
        admin.ready.file = %s
        dns.bind = 0.0.0.0
        dns.port = 8600
        dns.domain = shop.internal
        dns.services = pay, web.billing=/billing/services/web
        dns.ttl = 10s
        dns.stale.max = 5m
        dns.connections.max = 100
        """
            .formatted(
                Path.of("/var/lib/quorate").toAbsolutePath(),
                Path.of("/etc/tls/server.p12").toAbsolutePath(),
                Path.of("/etc/tls/ca.crt").toAbsolutePath(),
                Path.of("/run/quorate.ready").toAbsolutePath());

    ServerConfig config = ConfigParser.parse(FILE, text);

    assertThat(config.toText())
        .isEqualTo(
            text.replace("correct horse # battery", "***")
                .replace("changeit", "***")
                .replace("super:D/InIHSb7yEEbrWz8b9l71RjZJU=", "***"));
    assertThat(config.ensemble().secret()).isEqualTo(Secret.of("correct horse # battery"));
    assertThat(config.watches().historyBytesMax()).isEqualTo(1 << 20);
    assertThat(config.admin().isOn()).isFalse();
  }

  @Test
  void with_takesTextsAndValues() {
    ServerConfig config =
        ServerConfig.of("client.port", 0, "election.timeout", Duration.ofSeconds(2))
            .with("snapshot.every.bytes", "1MiB", "log.segment.bytes", 4096);

    assertThat(config.client().port()).isZero();
    assertThat(config.ensemble().electionTimeout()).isEqualTo(Duration.ofSeconds(2));
    assertThat(config.storage().snapshotEveryBytes()).isEqualTo(1 << 20);
    assertThat(config.storage().segmentBytes()).as("below the bound of a file").isEqualTo(4096);
    assertThat(config.tree()).isEqualTo(ServerConfig.defaults().tree());
  }

  @Test
  void with_refusesUnknownSettingsAndIllegalTexts() {
    ServerConfig config = ServerConfig.defaults();

    assertThatThrownBy(() -> config.with("client.prot", 1)).hasMessageContaining("client.prot");
    refused(() -> config.with("client.port", "65536"));
    refused(() -> config.with("client.bind", "no host"));
    refused(() -> config.with("snapshots.kept", "0"));
    refused(() -> config.with("zookeeper.words", "stat, rouk"));
  }

  private static void refused(ThrowingCallable change) {
    assertThatThrownBy(change).isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource({"511MiB, false", "512MiB, true", "0B, true"})
  void diskReserve_isNothingOrSixteenSegments(String reserve, boolean legal) {
    ServerConfig config = ServerConfig.of("storage.disk.reserve", reserve);

    if (legal) {
      assertThat(config.requireConsistent()).isEqualTo(config);
    } else {
      assertThatThrownBy(config::requireConsistent)
          .hasMessage(
              "storage.disk.reserve: expected 0B, or at least 16 times log.segment.bytes, which is"
                  + " 32MiB, found 511MiB");
    }
  }

  @Test
  void words_areAListOrAllOrNone() {
    assertThat(FourLetterWord.parseAll("*")).isEqualTo(FourLetterWord.all());
    assertThat(FourLetterWord.parseAll("none")).isEmpty();
    assertThat(FourLetterWord.parseAll("stat,ruok"))
        .isEqualTo(Set.of(FourLetterWord.STAT, FourLetterWord.RUOK));
    assertThat(FourLetterWord.print(FourLetterWord.parseAll("stat, ruok"))).isEqualTo("ruok, stat");
  }

  @Test
  void secret_neverPrintsItself() {
    Secret secret = Secret.of("swordfish swordfish");

    assertThat(secret).hasToString("***").isEqualTo(Secret.of("swordfish swordfish"));
    assertThat(secret).isNotEqualTo(Secret.of("swordfish swordfisH"));
    assertThat(ServerConfig.of("peer.secret", secret).toString()).doesNotContain("swordfish");
  }
}
