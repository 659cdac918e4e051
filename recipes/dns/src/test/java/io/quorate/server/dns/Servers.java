package io.quorate.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.QuorateClient;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.threads.FailureLogger;
import io.quorate.server.transport.RecordedFaults;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/** Real servers with DNS for the domain {@code test}. */
final class Servers implements AutoCloseable {
  private final Path directory;
  private final List<Integer> ports;
  private final Object[] settings;
  private final RecordedFaults faults = new RecordedFaults();
  private final Logger failureLogger = (Logger) LoggerFactory.getLogger(FailureLogger.class);
  private final ListAppender<ILoggingEvent> failures = new ListAppender<>();
  private final Deque<Runnable> closers = new ArrayDeque<>();

  record Member(QuorateServer server, Resolver resolver) {
    double gauge(String name) {
      return server.options().meters().get("quorate.server.dns." + name).gauge().value();
    }

    double count(String name, String... tags) {
      return server
          .options()
          .meters()
          .get("quorate.server.dns." + name)
          .tags(tags)
          .counter()
          .count();
    }
  }

  Servers(Path directory, int count, Object... settings) {
    this.directory = directory;
    this.ports = FreePorts.find(count);
    this.settings = settings;
    failures.start();
    failureLogger.addAppender(failures);
  }

  Member start(int id) {
    String members =
        IntStream.rangeClosed(1, ports.size())
            .mapToObj(each -> each + "@127.0.0.1:" + ports.get(each - 1))
            .collect(Collectors.joining(","));
    ServerConfig config =
        ServerConfig.of("server.id", id, "data.dir", directory.resolve("server-" + id))
            .with("ensemble.servers", members, "peer.port", ports.get(id - 1))
            .with("client.port", 0, "admin.port", "off", "dns.port", 0, "dns.domain", "Test.")
            .with(settings);
    QuorateServer server =
        QuorateServer.start(config, ServerOptions.of(faults, new SimpleMeterRegistry()));
    closers.push(server::close);
    return new Member(server, new Resolver(server.dnsAddress()));
  }

  QuorateClient connect(Member member) {
    QuorateClient client =
        QuorateClient.builder("127.0.0.1:" + member.server().clientAddress().getPort()).build();
    closers.push(client::close);
    return client;
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
    failureLogger.detachAppender(failures);
    faults.close();
    faults.assertNone();
    assertThat(failures.list).as("failed tasks").isEmpty();
  }
}
