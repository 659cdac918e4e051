package io.quorate.server.transport;

import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.collection.IntObjectHashMap;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the map in which Netty's epoll loop finds a socket by its file descriptor.
 *
 * <p>Netty's map uses linear probing and does not hash its keys. Consecutive descriptors form one
 * run of slots, and each removal scans the rest of that run. If thousands of clients disconnect in
 * the order in which they connected, the loop is therefore blocked for a quadratic time.
 *
 * <p>Iteration shows the translated keys. The loop only iterates over the values.
 */
final class SpreadDescriptors<V> extends IntObjectHashMap<V> {
  private static final Logger LOG = LoggerFactory.getLogger(SpreadDescriptors.class);

  /** Odd, so that different descriptors have different keys. */
  private static final int FACTOR = 0x9E37_79B9;

  /** Returns a factory whose loops have this map, unless Netty does not allow that. */
  static IoHandlerFactory in(IoHandlerFactory epoll) {
    return executor -> {
      IoHandler handler = epoll.newHandler(executor);
      try {
        Field sockets = EpollIoHandler.class.getDeclaredField("registrations");
        sockets.setAccessible(true);
        sockets.set(handler, new SpreadDescriptors<>());
      } catch (ReflectiveOperationException | RuntimeException e) {
        LOG.info("Closing thousands of connections at once may be slow: {}", e.toString());
      }
      return handler;
    };
  }

  @Override
  public boolean containsKey(int descriptor) {
    return super.containsKey(descriptor * FACTOR);
  }

  @Override
  public @Nullable V get(int descriptor) {
    return super.get(descriptor * FACTOR);
  }

  @Override
  public @Nullable V put(int descriptor, V socket) {
    return super.put(descriptor * FACTOR, socket);
  }

  @Override
  public @Nullable V remove(int descriptor) {
    return super.remove(descriptor * FACTOR);
  }
}
