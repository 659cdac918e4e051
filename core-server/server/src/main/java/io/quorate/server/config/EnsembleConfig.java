package io.quorate.server.config;

import io.quorate.server.config.Setting.Form;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The servers of the ensemble, and how this one talks to the others.
 *
 * @param needsImport whether this server founds no empty ensemble; set beside data of ZooKeeper
 * @param outboundBytesMax size of the messages that wait for one server; beyond it, the connection
 *     is closed. A follower sends all waiting writes to a new leader
 * @param handshakeTimeout for the authentication of a connection
 * @param silenceTimeout after which a silent connection is closed; longer than an election takes
 */
public record EnsembleConfig(
    @Setting(
            name = "ensemble.servers",
            example = "1@127.0.0.1:2888",
            doc =
                "All servers, as 1@n1:2888,2@n2:2888. An :observer serves clients but does not"
                    + " vote. After the first start, change members with quorate member.")
        List<PeerAddress> servers,
    @Setting(
            name = "peer.bind",
            form = Form.HOST,
            value = "127.0.0.1",
            doc = "Listen address for other servers. Beyond loopback, it requires TLS or a secret.")
        String bind,
    @Setting(
            name = "peer.port",
            value = "2888",
            max = "65535",
            doc = "Port for other servers, as in ensemble.servers.")
        int port,
    @Setting(
            name = "peer.secret",
            min = "16",
            doc =
                "Secret with which servers authenticate each other. Required unless they use TLS"
                    + " with their own CA, or plain text on loopback.")
        @Nullable Secret secret,
    @Setting(
            name = "peer.secret.optional",
            value = "off",
            doc =
                "Also accepts servers without a secret. Use it only while a running ensemble adopts"
                    + " one.")
        boolean isSecretOptional,
    @Setting(
            name = "election.timeout",
            value = "1s",
            min = "50ms",
            max = "1m",
            doc =
                "How long the leader may be silent before an election starts. Must exceed the"
                    + " longest JVM pause.")
        Duration electionTimeout,
    @Setting(
            name = "heartbeat.interval",
            value = "100ms",
            min = "5ms",
            max = "10s",
            doc = "Interval of the leader's heartbeats; at most a third of election.timeout.")
        Duration heartbeatInterval,
    @Setting(
            name = "ensemble.founding.delay",
            max = "10m",
            doc =
                "How long an empty server waits for an existing ensemble before it creates one."
                    + " Default: 2s, or 300ms on loopback without peer.secret."
                    + " 0s also skips the wait after a restore.")
        @Nullable Duration foundingDelay,
    @Setting(
            name = "ensemble.wait.when.removed",
            value = "off",
            doc = "Keeps a removed server running, so that it can be added again.")
        boolean waitsWhenRemoved,
    @Setting(name = "ensemble.founding.needs.import", value = "off") boolean needsImport,
    @Setting(name = "peer.outbound.bytes.max", form = Form.SIZE, value = "64MiB")
        long outboundBytesMax,
    @Setting(name = "peer.handshake.timeout", value = "2s") Duration handshakeTimeout,
    @Setting(name = "peer.silence.timeout", value = "5s") Duration silenceTimeout) {

  /** The publicly known secret of servers whose {@code zoo.cfg} has none, and needs none. */
  public static final String NO_SECRET = "this ensemble has no secret";

  /** Sorts the servers by id. */
  public EnsembleConfig {
    servers = servers.stream().sorted(Comparator.comparingInt(PeerAddress::id)).toList();
  }

  /** Returns whether the servers share a secret that strangers do not know. */
  public boolean hasSecret() {
    return secret != null && !secret.equals(Secret.of(NO_SECRET));
  }

  /** Returns the keys that another server may prove, the best first. No secret is an empty key. */
  public List<Secret> acceptedSecrets() {
    Secret own = secret == null ? Secret.of("") : secret;
    return isSecretOptional
        ? Stream.of(own, Secret.of(NO_SECRET), Secret.of("")).distinct().toList()
        : List.of(own);
  }
}
