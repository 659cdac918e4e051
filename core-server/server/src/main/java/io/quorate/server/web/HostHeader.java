package io.quorate.server.web;

import io.netty.channel.Channel;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslHandler;
import io.quorate.data.Identity;
import io.quorate.server.config.ServerConfig;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Prevents DNS rebinding, in which another site points its own name to this server. The browser of
 * a visitor then lets that site read and write here, but it still sends the name as {@code Host}.
 * So a request without a login must use a name that no other site can have.
 */
public final class HostHeader {
  /** Nobody can register a name in these domains. Any neighbour can claim one in {@code .local}. */
  private static final List<String> PRIVATE_DOMAINS =
      List.of("*.svc", "*.cluster.local", "*.internal", "*.localhost", "*.home.arpa");

  /** The type of a DNS name among the alternative names of a certificate. */
  private static final Integer DNS_NAME = 2;

  private HostHeader() {}

  /**
   * Refuses a request that may result from DNS rebinding.
   *
   * @param verified what the login and the certificate of the client prove
   */
  public static void requireOwn(
      Map<String, String> headers, List<Identity> verified, ServerConfig config, Channel channel) {
    if (!verified.isEmpty() || User.hasSafeHost(headers)) {
      return;
    }
    String host = headers.getOrDefault("host", "");
    String name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.?(:[0-9]*)?$", "");
    if (matches(name, config.client().httpHosts().stream())
        || (!listensOnlyOnLoopback(channel) && isOwnInNetwork(name, config, channel))) {
      return;
    }
    throw HttpProblem.Code.FORBIDDEN.because(
        "This server does not know the name '%s' in the header Host, so the request could result"
            + " from DNS rebinding. Use localhost or an IP address, log in, or add the name to"
            + " http.hosts.",
        host);
  }

  /** Returns whether a request has a header that each browser sends, and no monitor. */
  public static boolean isFromBrowser(Map<String, String> headers) {
    return headers.containsKey("accept-language")
        || headers.containsKey("origin")
        || headers.getOrDefault("user-agent", "").startsWith("Mozilla/");
  }

  /** The local network can answer for private names, and must not reach such a port by them. */
  private static boolean listensOnlyOnLoopback(Channel channel) {
    return channel.parent() instanceof ServerChannel listener
        && listener.localAddress() instanceof InetSocketAddress bound
        && bound.getAddress().isLoopbackAddress();
  }

  private static boolean isOwnInNetwork(String name, ServerConfig config, Channel channel) {
    // Compose and Kubernetes name their services without a dot.
    return (!name.contains(".") && name.matches("[\\w-]+"))
        || matches(name, PRIVATE_DOMAINS.stream())
        || matches(name, Stream.of(config.client().bind(), config.admin().bind()))
        || matches(
            name,
            Stream.concat(
                    config.ensemble().servers().stream(),
                    config.zooKeeper().clientAddresses().stream())
                .map(server -> server.address().host()))
        || matches(name, namesInCertificate(channel));
  }

  private static boolean matches(String name, Stream<String> patterns) {
    return patterns
        .map(each -> each.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
        .anyMatch(
            each -> each.startsWith("*.") ? name.endsWith(each.substring(1)) : name.equals(each));
  }

  private static Stream<String> namesInCertificate(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    Certificate[] chain = tls == null ? null : tls.engine().getSession().getLocalCertificates();
    try {
      Collection<List<?>> names =
          chain == null ? null : ((X509Certificate) chain[0]).getSubjectAlternativeNames();
      return Stream.ofNullable(names)
          .flatMap(Collection::stream)
          .filter(each -> DNS_NAME.equals(each.get(0)))
          .map(each -> (String) each.get(1));
    } catch (CertificateParsingException e) {
      return Stream.empty();
    }
  }
}
