package io.quorate.server.transport.client;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.security.Security;
import io.quorate.server.transport.Await;
import io.quorate.server.transport.EventLoops;
import io.quorate.server.transport.RecordedFaults;
import io.quorate.server.transport.client.PortMeters.Cause;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** A whole client port on one event loop, as in a server. The test plays the node. */
final class TestClientPort implements AutoCloseable {

  private final RecordedFaults faults = new RecordedFaults();
  private final EventLoops loops = EventLoops.start("test-client", 1);
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final ClientListener listener;
  final RecordingInbox inbox =
      new RecordingInbox(task -> loops.next().submit(task).syncUninterruptibly());
  final InetSocketAddress address;

  /**
   * @param settings as for {@link ServerConfig#with}
   */
  TestClientPort(Object... settings) {
    PortMeters meters = new PortMeters(new ServerMeters(registry, 1));
    listener = new ClientListener(security(settings), loops, meters);
    address = listener.bind(0);
    listener.start(inbox, MemberStatuses.NONE, ClientProtocol.NONE, () -> null, faults);
    listener.accept();
  }

  /** Without certificates, it has no thread to close. */
  static Security security(Object... settings) {
    return new Security(ServerConfig.of("insecure", "yes").with(settings));
  }

  /** Stops the event loop until the returned future is completed. */
  CompletableFuture<Boolean> pause() {
    CompletableFuture<Boolean> paused = new CompletableFuture<>();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    loops
        .next()
        .execute(
            () -> {
              paused.complete(true);
              resumed.join();
            });
    paused.join();
    return resumed;
  }

  RawClient connect() throws IOException {
    return new RawClient(address);
  }

  double closed(Cause cause) {
    return registry
        .counter(
            "quorate.server.connections.closed",
            "server",
            "1",
            "cause",
            cause.name().toLowerCase(Locale.ROOT))
        .count();
  }

  void awaitClosed(Cause cause) {
    Await.until(
        () -> "a connection closed for " + cause + "; found " + registry.getMetersAsString(),
        () -> closed(cause) > 0);
  }

  double waitingBytes() {
    return registry.get("quorate.server.outbound.bytes").gauge().value();
  }

  double untakenBytes() {
    return registry.get("quorate.server.inbound.bytes").gauge().value();
  }

  double connections() {
    return registry.get("quorate.server.connections").gauge().value();
  }

  void killListener() {
    listener.kill();
  }

  @Override
  public void close() {
    listener.close();
    loops.close();
    faults.close();
    faults.assertNone();
    inbox.assertLegal();
  }
}
