package io.quorate.recipes.internal.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the address at which other machines can reach this one. */
public final class OwnAddress {
  private OwnAddress() {}

  /**
   * Prefers the interface that leads to the ensemble, because a machine can also have interfaces
   * that are private to it, such as that of Docker.
   *
   * @param server a server of the ensemble as {@code host:port}
   * @param setting the setting with which a user gives the address, for the error message
   */
  public static String find(Optional<String> server, String setting) {
    try {
      return Stream.concat(
              server.flatMap(OwnAddress::towards).stream(),
              NetworkInterface.networkInterfaces()
                  .filter(OwnAddress::isUp)
                  .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                  .flatMap(NetworkInterface::inetAddresses)
                  .sorted(Comparator.comparing(address -> address instanceof Inet6Address)))
          .filter(it -> !(it.isLoopbackAddress() || it.isLinkLocalAddress()))
          .filter(it -> !it.isAnyLocalAddress())
          .findFirst()
          .orElse(InetAddress.getLoopbackAddress())
          .getHostAddress()
          .replaceAll("%.*", "");
    } catch (SocketException e) {
      throw new UncheckedIOException(
          "Cannot find the address of this machine. Set " + setting + ".", e);
    }
  }

  /** Connecting a datagram socket chooses the route, and sends nothing. */
  private static Optional<InetAddress> towards(String server) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(InetAddress.getByName(server.substring(0, server.lastIndexOf(':'))), 1);
      return Optional.of(socket.getLocalAddress());
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty();
    }
  }

  private static boolean isUp(NetworkInterface network) {
    try {
      return network.isUp();
    } catch (SocketException e) {
      return false;
    }
  }
}
