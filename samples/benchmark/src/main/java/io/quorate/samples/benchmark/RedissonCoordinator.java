package io.quorate.samples.benchmark;

import java.util.ArrayList;
import java.util.List;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson's ordinary lock, which is not fair and has no fencing tokens. */
final class RedissonCoordinator implements Coordinator {
  private final List<RedissonClient> clients = new ArrayList<>();
  private final List<String> servers;

  RedissonCoordinator(List<String> servers) {
    this.servers = servers;
  }

  private synchronized RedissonClient redisson(int number) {
    while (clients.size() <= number) {
      Config config = new Config();
      config.useSingleServer().setAddress("redis://" + servers.get(0));
      clients.add(Redisson.create(config));
    }
    return clients.get(number);
  }

  @Override
  public List<String> servers() {
    return servers;
  }

  @Override
  public Lock lock(int client, String path) {
    RLock lock = redisson(client).getLock(path);
    return new Lock() {
      @Override
      public void acquire() throws InterruptedException {
        // No timeout, because an unfair lock may pass over a thread for a whole round.
        lock.lockInterruptibly();
      }

      @Override
      public void release() {
        lock.unlock();
      }
    };
  }

  @Override
  public void close() {
    clients.forEach(RedissonClient::shutdown);
  }
}
