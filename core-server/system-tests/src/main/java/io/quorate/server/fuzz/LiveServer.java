package io.quorate.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.QuorateClient;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.LoggerFactory;

/** A real server with HTTP and DNS, for the targets that need one. It starts at its first use. */
final class LiveServer implements AutoCloseable {
  static final String SERVICE = "pay";

  private final Queue<AssertionError> errors = new ConcurrentLinkedQueue<>();
  private final Logger log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          // Other targets provoke errors on the thread of the test.
          Level least = event.getLoggerName().startsWith("io.netty") ? Level.WARN : Level.ERROR;
          if (event.getLevel().isGreaterOrEqual(least)
              && event.getThreadName().startsWith("quorate-")) {
            Throwable cause =
                event.getThrowableProxy() instanceof ThrowableProxy it ? it.getThrowable() : null;
            errors.add(new AssertionError("logged: " + event.getFormattedMessage(), cause));
          }
        }
      };

  private Path directory;
  private QuorateServer server;
  private QuorateClient client;

  private void start() throws IOException {
    if (server != null) {
      return;
    }
    appender.start();
    log.addAppender(appender);
    directory = Files.createTempDirectory("quorate-fuzz");
    int peerPort = FreePorts.find(1).get(0);
    ServerConfig config =
        ServerConfig.of("data.dir", directory, "client.port", 0, "admin.port", "off")
            .with("peer.port", peerPort, "ensemble.servers", "1@127.0.0.1:" + peerPort)
            .with("dns.port", 0, "dns.services", SERVICE);
    server =
        QuorateServer.start(
            config,
            ServerOptions.of(
                (where, cause) -> errors.add(new AssertionError(where + " has failed", cause)),
                new SimpleMeterRegistry()));
    Await.until("the server to serve", server::serves);
    client = QuorateClient.builder("127.0.0.1:" + clientPort()).build();
  }

  int clientPort() throws IOException {
    start();
    return server.clientAddress().getPort();
  }

  InetSocketAddress dnsAddress() throws IOException {
    start();
    return server.dnsAddress();
  }

  QuorateClient client() throws IOException {
    start();
    return client;
  }

  /** Fails if the server has logged an error since the last call, or no longer answers. */
  void checkHealth() throws InterruptedException {
    client.sync();
    AssertionError first = errors.poll();
    errors.clear();
    if (first != null) {
      throw first;
    }
    assertThat(server.serves()).as("the server serves").isTrue();
  }

  @Override
  public void close() throws IOException {
    if (server != null) {
      client.close();
      server.close();
      log.detachAppender(appender);
      Directories.delete(directory);
    }
  }
}
