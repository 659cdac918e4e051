package io.quorate.server.transport.client;

import io.netty.util.internal.PlatformDependent;
import io.quorate.server.config.ClientConfig;
import java.util.HashSet;
import java.util.Set;

/**
 * Limits the memory that the connections of all clients use.
 *
 * <p>The sockets hold replies that clients have not read yet, and frames that are incomplete. When
 * their memory is used up, the connection that uses most of it is closed.
 *
 * <p>Requests wait until the node handles them. A client with too many of them is not read until
 * half are handled. While all clients together have too many, no client with a waiting request is
 * read. So the limit is exceeded by at most one read of the socket, or one frame, for each
 * connection.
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
  }

  /** Counts so many more bytes of sockets, or fewer if negative. */
  void addToSockets(long difference) {
    long now = socketBytes + difference;
    socketBytes = now;
    if (difference > 0 && now > socketBytesMax) {
      closeLargest();
    }
  }

  private void closeLargest() {
    ClientSocket largest = null;
    long most = 0;
    for (ClientSocket socket : sockets) {
      long used = socket.usedBytes();
      if (used > most) {
        most = used;
        largest = socket;
      }
    }
    if (largest != null) {
      largest.cutOff(
          "the server has %d bytes for data in transit to and from its clients; this client used the most, %d"
              .formatted(socketBytesMax, most));
    }
  }

  /** Whether a client has to read one reply before it gets the next. */
  boolean isScarce() {
    return socketBytes > socketBytesMax / 2;
  }

  /** Counts so many more bytes of waiting requests, or fewer if negative. */
  void addToRequests(long difference) {
    long now = requestBytes + difference;
    requestBytes = now;
  }

  /**
   * Whether a client is not read because of waiting requests.
   *
   * @param ownBytes of its requests
   * @param already whether it is not read now
   */
  boolean holdsBack(long ownBytes, boolean already) {
    long bytesMax = already ? requestBytesMax / 2 : requestBytesMax;
    return ownBytes > 0 && (requestBytes > bytesMax || ownBytes > bytesMax / CONNECTION_PART);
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
