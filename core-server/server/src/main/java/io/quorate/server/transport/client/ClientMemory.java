package io.quorate.server.transport.client;

import io.netty.util.internal.PlatformDependent;
import io.quorate.server.config.ClientConfig;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the memory that the connections of all clients use.
 *
 * <p>The sockets hold replies that clients have not read yet, and frames that are incomplete. When
 * their memory is used up, one connection is closed. It is the one that has held the most for the
 * longest time, so that a client with one large request or answer survives a crowd of stalled ones.
 *
 * <p>Requests wait until the node handles them. A client with too many of them is not read until
 * half are handled. While all clients together have too many, no client with a waiting request is
 * read. Neither is a client that does not read its answers. So the limit is exceeded by at most one
 * frame for each connection. At twice the limit, a large frame also waits for the answers of its
 * client.
 *
 * <p>Confined to the event loop, except for the two sums.
 */
final class ClientMemory {
  /**
   * The part of the JVM's direct memory that sockets may use. A buffer may be twice as large as its
   * content, and the links to the other servers need memory as well.
   */
  private static final int PART_OF_DIRECT_MEMORY = 4;

  /** Requests of one connection may use this part of the limit. */
  private static final int CONNECTION_PART = 16;

  private final long socketBytesMax;
  private final long requestBytesMax;
  private final Set<ClientSocket> sockets = new HashSet<>();
  private final Set<ClientSocket> awaitingRoom = new LinkedHashSet<>();

  /** The sum of all bytes that sockets have taken so far, which serves as a clock. */
  private long age;

  private volatile long socketBytes;
  private volatile long requestBytes;

  ClientMemory(ClientConfig config) {
    requestBytesMax = config.pendingBytesMax();
    socketBytesMax =
        config.socketBytesMax() == 0
            ? PlatformDependent.maxDirectMemory() / PART_OF_DIRECT_MEMORY
            : config.socketBytesMax();
  }

  void enter(ClientSocket socket) {
    sockets.add(socket);
  }

  void leave(ClientSocket socket) {
    sockets.remove(socket);
    awaitingRoom.remove(socket);
  }

  /** Counts so many more bytes of sockets, or fewer if negative. */
  void addToSockets(long difference) {
    long now = socketBytes + difference;
    socketBytes = now;
    age += Math.max(0, difference);
    if (difference > 0 && now > socketBytesMax) {
      closeWorst();
    }
  }

  /** Returns the present time for {@link MemoryAccount#burden}. */
  long age() {
    return age;
  }

  private void closeWorst() {
    ClientSocket worst = null;
    double most = 0;
    for (ClientSocket socket : sockets) {
      double burden = socket.account().burden();
      if (burden > most) {
        most = burden;
        worst = socket;
      }
    }
    if (worst != null) {
      worst.cutOff(
          "the server has %d bytes for data in transit to and from its clients; this client held %d for the longest time"
              .formatted(socketBytesMax, worst.account().usedBytes()));
    }
  }

  /** Whether a client may have so many unread bytes. Its share is small while memory is scarce. */
  boolean allows(long unreadBytes) {
    return socketBytes <= socketBytesMax / 2 || unreadBytes * sockets.size() <= socketBytesMax / 4;
  }

  /** Counts so many more bytes of waiting requests, or fewer if negative. */
  void addToRequests(long difference) {
    long now = requestBytes + difference;
    requestBytes = now;
    if (!awaitingRoom.isEmpty() && !hasTooManyRequests()) {
      List<ClientSocket> resumed = List.copyOf(awaitingRoom);
      awaitingRoom.clear();
      resumed.forEach(ClientSocket::updateReading);
    }
  }

  /** Lets a socket read again when the waiting requests are within their limit. */
  void awaitRoom(ClientSocket socket) {
    awaitingRoom.add(socket);
  }

  /**
   * Whether a client is not read because of waiting requests.
   *
   * @param ownBytes of its requests
   * @param isStuck whether the node skips this client, so that a new request would stay
   * @param already whether it is not read now
   */
  boolean holdsBack(long ownBytes, boolean isStuck, boolean already) {
    long bytesMax = already ? requestBytesMax / 2 : requestBytesMax;
    return ((ownBytes > 0 || isStuck) && requestBytes > bytesMax)
        || ownBytes > bytesMax / CONNECTION_PART;
  }

  /** Whether the waiting requests of all clients are above their limit. */
  boolean hasTooManyRequests() {
    return requestBytes > requestBytesMax;
  }

  /** Whether a request of this size would take the waiting ones far beyond their limit. */
  boolean isFlooded(long bytes) {
    return requestBytes > requestBytesMax && requestBytes + bytes > 2 * requestBytesMax;
  }

  long socketBytes() {
    return socketBytes;
  }

  long requestBytes() {
    return requestBytes;
  }
}
