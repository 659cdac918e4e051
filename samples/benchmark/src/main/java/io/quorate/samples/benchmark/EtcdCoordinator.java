package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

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
  public void close() {
    sessions.forEach(each -> each.client().close());
  }
}
