package io.quorate.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.faults.CapturedLog;
import io.quorate.server.transport.Await;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * An ensemble whose servers can have different settings, with an authority and the captured log.
 */
abstract class SecurityFixture {
  static final String HOST = "127.0.0.1";

  @TempDir Path directory;
  final CertificateAuthority authority = new CertificateAuthority("CN=Shop CA");
  final CapturedLog log = new CapturedLog();
  EmbeddedEnsemble ensemble;

  /** Further settings for the next start of each server, as names and values. */
  final Map<Integer, Object[]> settings = new HashMap<>();

  private final Map<Integer, PrometheusMeterRegistry> meters = new HashMap<>();

  @AfterEach
  final void close() {
    try (log) {
      if (ensemble != null) {
        assertThat(ensemble.describe()).doesNotContain("stopped itself");
        ensemble.close();
      }
    }
  }

  final void start(int servers, Object... common) {
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(servers)
            .starter(
                (config, options) -> {
                  int id = config.serverId();
                  meters.put(id, new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
                  return QuorateServer.start(
                      config.with(common).with(settings.getOrDefault(id, new Object[0])),
                      new ServerOptions(
                          options.faults(),
                          meters.get(id),
                          options.observer(),
                          options.disk(),
                          options.clock(),
                          true));
                })
            .start();
  }

  /** Starts one server whose certificate is in the directory {@code server}. */
  final void startWithTls(Object... more) {
    settings.put(1, more);
    start(1, tls(authority.issue(directory.resolve("server"), "CN=server", HOST)));
  }

  /** Returns the settings for a directory with certificates, and further ones. */
  static Object[] tls(Path files, Object... more) {
    Stream<Object> own =
        Stream.of(
            "tls.certificate",
            files.resolve("tls.crt"),
            "tls.key",
            files.resolve("tls.key"),
            "tls.trust",
            files.resolve("ca.crt"));
    return Stream.concat(own, Stream.of(more)).toArray();
  }

  /** Returns the files of a client with the identity {@code x509:CN=NAME}. */
  final Path certificate(String name) {
    return authority.issue(directory.resolve(name), "CN=" + name);
  }

  final Path trustOnly() throws IOException {
    return Files.writeString(directory.resolve("ca.crt"), authority.certificate());
  }

  final QuorateClientBuilder builder() {
    return ensemble.clientBuilder("test").requestTimeout(Duration.ofSeconds(30));
  }

  /** Waits until a client reports this reason for its missing connection. */
  final void assertRefused(QuorateClientBuilder builder, String reason) {
    try (QuorateClient client = builder.build()) {
      Await.until(
          () -> "'" + reason + "', found " + client.describeConnection(),
          () -> client.describeConnection().contains(reason));
    }
  }

  final InetSocketAddress address() {
    return ensemble.server(1).running().clientAddress();
  }

  final double gauge(String name) {
    return meters.get(1).get(name).gauge().value();
  }

  /** Sends a text over TLS, and returns all that comes back. */
  static String exchange(Path files, InetSocketAddress server, String request) throws IOException {
    SSLContext context = TlsFiles.at(files).load().get().context();
    return exchange(context.getSocketFactory().createSocket(HOST, server.getPort()), request);
  }

  static String exchange(Socket socket, String request) throws IOException {
    try (socket) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
