package io.quorate.server.security;

import io.netty.channel.Channel;
import io.quorate.data.Identity;
import io.quorate.tls.TlsHandshake;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

/** Describes the other side of a connection. */
public final class Remote {
  private Remote() {}

  /** Returns its numeric address without port and zone; empty if it has none. */
  public static String address(Channel channel) {
    if (!(channel.remoteAddress() instanceof InetSocketAddress inet) || inet.getAddress() == null) {
      return "";
    }
    String text = inet.getAddress().getHostAddress();
    int zone = text.indexOf('%');
    return zone < 0 ? text : text.substring(0, zone);
  }

  /**
   * Returns the identity of its certificate, or none. A certificate without a subject gives none,
   * because all such certificates would share it.
   */
  public static List<Identity> certified(Channel channel) {
    return TlsHandshake.remoteChain(channel).stream()
        .limit(1)
        .map(Remote::identity)
        .filter(identity -> !identity.id().isEmpty())
        .toList();
  }

  static Identity identity(X509Certificate certificate) {
    return new Identity(Identity.X509, certificate.getSubjectX500Principal().getName());
  }

  /** Returns the identities of its address and its certificate. */
  public static List<Identity> identities(Channel channel) {
    return Stream.concat(
            Stream.of(new Identity(Identity.IP, address(channel))), certified(channel).stream())
        .toList();
  }
}
