package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** etcd's Java client, jetcd. */
final class EtcdCoordinator implements Coordinator {
  private static final long TIMEOUT_SECONDS = 30;
  private static final long LEASE_SECONDS = 60;

  /** A client with one lease for all its locks, like a session of etcd's Go client. */
  private record Session(Client client, long lease) {}

  private final List<Session> sessions = new ArrayList<>();
  private final List<String> servers;

  EtcdCoordinator(List<String> servers) {
    this.servers = servers;
  }

  private synchronized Session session(int number) throws Exception {
    while (sessions.size() <= number) {
      String server = servers.get(sessions.size() % servers.size());
      Client client = Client.builder().endpoints("http://" + server).build();
      long lease = await(client.getLeaseClient().grant(LEASE_SECONDS)).getID();
      client.getLeaseClient().keepAlive(lease, Observers.observer(alive -> {}));
      sessions.add(new Session(client, lease));
    }
    return sessions.get(number);
  }

  private static <T> T await(CompletableFuture<T> answer) throws Exception {
    return answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  @Override
  public List<String> servers() {
    return servers;
  }

  @Override
  public Lock lock(int client, String path) throws Exception {
    Session session = session(client);
    io.etcd.jetcd.Lock locks = session.client().getLockClient();
    ByteSequence name = bytes(path);
    return new Lock() {
      private ByteSequence held = ByteSequence.EMPTY;

      @Override
      public void acquire() throws Exception {
        held = await(locks.lock(name, session.lease())).getKey();
      }

      @Override
      public void release() throws Exception {
        await(locks.unlock(held));
      }
    };
  }

  /** The events of a watch contain the new value, so the listener reads nothing. */
  @Override
  public Writer value(String path, Consumer<String> onChange) throws Exception {
    KV writer = session(0).client().getKVClient();
    ByteSequence key = bytes(path);
    CompletableFuture<Boolean> watching = new CompletableFuture<>();
    Watch.Watcher watcher =
        session(1)
            .client()
            .getWatchClient()
            .watch(
                key,
                WatchOption.builder().withCreateNotify(true).build(),
                response -> {
                  watching.complete(true);
                  response
                      .getEvents()
                      .forEach(
                          event -> onChange.accept(event.getKeyValue().getValue().toString(UTF_8)));
                });
    await(watching);
    return new Writer() {
      @Override
      public void write(String value) throws Exception {
        await(writer.put(key, bytes(value)));
      }

      @Override
      public void close() {
        watcher.close();
      }
    };
  }

  @Override
  public Registry registry(int client, String service) throws Exception {
    return new PrefixRegistry(session(client), service);
  }

  private record UriPart(String value, boolean variable) {}

  private record UriSpec(List<UriPart> parts) {}

  /** The fields of {@link FleetWorkloads#json}. */
  private record Instance(
      String name,
      String id,
      String address,
      int port,
      @Nullable Integer sslPort,
      UriSpec uriSpec,
      boolean enabled,
      @Nullable Object payload,
      String scheme,
      String zone,
      int weight,
      String health,
      boolean draining,
      Map<String, String> attributes,
      String registration) {}

  /** jetcd has no discovery. A caller reads a prefix, and watches it from that revision on. */
  private record PrefixRegistry(Session session, String service) implements Registry {
    private static final ObjectReader JSON = new ObjectMapper().readerFor(Instance.class);

    @Override
    public void register(String host) throws Exception {
      await(
          session
              .client()
              .getKVClient()
              .put(
                  bytes(FleetWorkloads.path(service, host)),
                  ByteSequence.from(FleetWorkloads.json(service, host)),
                  PutOption.builder().withLeaseId(session.lease()).build()));
    }

    @Override
    public Caller follow() throws Exception {
      ByteSequence prefix = bytes(FleetWorkloads.prefix(service));
      Map<ByteSequence, Instance> instances = new ConcurrentHashMap<>();
      GetResponse all =
          await(
              session
                  .client()
                  .getKVClient()
                  .get(prefix, GetOption.builder().isPrefix(true).build()));
      all.getKvs().forEach(each -> instances.put(each.getKey(), decode(each)));
      WatchOption later =
          WatchOption.builder()
              .isPrefix(true)
              .withRevision(all.getHeader().getRevision() + 1)
              .build();
      Watch.Watcher watcher =
          session
              .client()
              .getWatchClient()
              .watch(
                  prefix,
                  later,
                  response -> response.getEvents().forEach(event -> apply(event, instances)));
      return new Caller(instances::size, watcher::close);
    }

    private static void apply(WatchEvent event, Map<ByteSequence, Instance> instances) {
      KeyValue changed = event.getKeyValue();
      if (event.getEventType() == WatchEvent.EventType.DELETE) {
        instances.remove(changed.getKey());
      } else {
        instances.put(changed.getKey(), decode(changed));
      }
    }

    private static Instance decode(KeyValue stored) {
      try {
        return JSON.readValue(stored.getValue().getBytes());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void close() {
    for (Session each : sessions) {
      // Otherwise its keys would expire during a later round.
      try (Client client = each.client()) {
        client
            .getLeaseClient()
            .revoke(each.lease())
            .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .join();
      }
    }
  }
}
