package io.quorate.data.internal;

/** Writes network addresses as in a URI. */
public final class Addresses {
  private Addresses() {}

  /**
   * {@return {@code host:port}, with brackets around an IPv6 address}
   *
   * @param host a name or a literal address, which may already have its brackets
   * @param port is left out if it is negative
   */
  public static String format(String host, int port) {
    String name = host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    return port < 0 ? name : name + ":" + port;
  }
}
