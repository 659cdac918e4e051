package io.quorate.server.transport;

import io.netty.channel.Channel;
import io.quorate.server.security.Remote;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Limits the connections that are not authenticated yet. Beyond the limit, the address with the
 * most connections loses its oldest one. Idle connections therefore cannot keep a new client out.
 *
 * <p>Thread-safe.
 */
public final class PendingConnections {
  private final IntSupplier max;
  private final Consumer<Channel> evicted;

  /** The addresses of the connections, with the oldest connection first. */
  private final Map<Channel, String> addresses = new LinkedHashMap<>();

  private final Map<String, Integer> counts = new HashMap<>();

  /**
   * @param evicted told about a connection before this class closes it
   */
  public PendingConnections(int max, Consumer<Channel> evicted) {
    this(() -> max, evicted);
  }

  /** Creates a limit that is read for each new connection. */
  public PendingConnections(IntSupplier max, Consumer<Channel> evicted) {
    this.max = max;
    this.evicted = evicted;
  }

  /** Counts a connection until it closes or is removed. */
  public synchronized void add(Channel channel) {
    String address = Remote.address(channel);
    addresses.put(channel, address);
    counts.merge(address, 1, Integer::sum);
    channel.closeFuture().addListener(closed -> remove(channel));
    if (addresses.size() > max.getAsInt()) {
      Integer most = Collections.max(counts.values());
      Channel oldest =
          addresses.entrySet().stream()
              .filter(each -> most.equals(counts.get(each.getValue())))
              .findFirst()
              .orElseThrow()
              .getKey();
      remove(oldest);
      evicted.accept(oldest);
      Channels.close(oldest);
    }
  }

  /** Stops counting a connection, and returns whether it was counted. */
  public synchronized boolean remove(Channel channel) {
    String address = addresses.remove(channel);
    if (address != null) {
      counts.computeIfPresent(address, (any, count) -> count == 1 ? null : count - 1);
    }
    return address != null;
  }

  public synchronized boolean isEmpty() {
    return addresses.isEmpty();
  }

  /** Closes all counted connections. */
  public synchronized void closeAll() {
    List.copyOf(addresses.keySet()).forEach(Channels::close);
  }
}
