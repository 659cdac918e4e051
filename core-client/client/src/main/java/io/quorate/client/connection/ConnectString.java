package io.quorate.client.connection;

import io.quorate.data.internal.ZnodePath;
import java.util.List;

/**
 * The parts of a text such as {@code host:port,host:port/app}.
 *
 * @param servers without duplicates
 * @param namespace the path behind the servers; empty if there is none, or if it is the root
 */
public record ConnectString(List<ServerAddress> servers, String namespace) {

  /**
   * @throws IllegalArgumentException if a server or the path is invalid
   */
  public static ConnectString parse(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      return new ConnectString(ServerAddress.parseList(text), "");
    }
    String path = text.substring(slash).strip();
    if (slash == 0 || text.contains("://") || path.contains(",")) {
      throw new IllegalArgumentException(
          "expected servers as host:port,host:port/path, with the path once, behind the last"
              + " server, found '"
              + text
              + "'");
    }
    String problem = ZnodePath.problemWith(path);
    if (problem != null) {
      throw new IllegalArgumentException(
          "'%s' in '%s' is not a znode path: %s".formatted(path, text, problem));
    }
    return new ConnectString(
        ServerAddress.parseList(text.substring(0, slash)), path.equals(ZnodePath.ROOT) ? "" : path);
  }

  /** Returns the servers as {@code host:port}. */
  public List<String> addresses() {
    return servers.stream().map(ServerAddress::toString).toList();
  }

  /** Returns the path on the servers for a path inside the namespace. */
  public String resolve(String path) {
    return path.equals(ZnodePath.ROOT) && !namespace.isEmpty() ? namespace : namespace + path;
  }
}
