package io.quorate.server.config;

import io.quorate.data.internal.ZnodePath;
import io.quorate.server.config.Setting.Form;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The DNS port, and the services that it shows to every client. */
public record DnsConfig(
    @Setting(
            name = "dns.bind",
            form = Form.HOST,
            value = "127.0.0.1",
            doc =
                "Listen address for DNS, which has no login or encryption. The setting bind does"
                    + " not change it.")
        String bind,
    @Setting(
            name = "dns.port",
            value = "off",
            min = "off",
            max = "65535",
            doc = "Port for DNS over UDP and TCP, such as 8600; 0 for any free port.")
        int port,
    @Setting(name = "dns.domain", value = "quorate.internal", doc = "Domain of the services.")
        String domain,
    @Setting(
            name = "dns.services",
            doc =
                "Services whose addresses and ports are public, whatever their ACLs say: a name"
                    + " below /services, or NAME=PATH.")
        List<String> services,
    @Setting(
            name = "dns.ttl",
            value = "5s",
            min = "0s",
            max = "1h",
            doc = "How long resolvers may cache an answer, in whole seconds.")
        Duration ttl,
    @Setting(
            name = "dns.stale.max",
            value = "24h",
            min = "1s",
            max = "24h",
            doc =
                "How long a server without a quorum answers with its last known instances, before"
                    + " SERVFAIL.")
        Duration staleMax,
    @Setting(
            name = "dns.connections.max",
            value = "256",
            min = "1",
            max = "10000",
            doc = "Maximum TCP connections for DNS.")
        int connectionsMax) {

  /** A name has at most 253 characters, and the label of an instance needs 33 of them. */
  static final int NAME_CHARS_MAX = 220;

  /** A leading underscore is reserved for the names of RFC 2782. */
  private static final Pattern LABEL = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_-]{0,62}");

  /**
   * An entry of {@code dns.services}.
   *
   * @param name the labels before the domain, as the operator has written them
   * @param path the znode above the instances; null for the usual place of the service {@code name}
   */
  public record Exposed(String name, @Nullable String path) {
    static Exposed parse(String entry) {
      int equals = entry.indexOf('=');
      return equals < 0
          ? new Exposed(entry, null)
          : new Exposed(entry.substring(0, equals).strip(), entry.substring(equals + 1).strip());
    }

    boolean isValid() {
      return isName(name) && (path == null || ZnodePath.isValid(path));
    }
  }

  /** Whether there is a DNS port. */
  public boolean isOn() {
    return port >= 0;
  }

  /** Returns the entries of {@link #services}. */
  public List<Exposed> exposed() {
    return services.stream().map(Exposed::parse).toList();
  }

  /** Returns the domain in lower case, without a final dot. */
  public String zone() {
    return domain.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }

  /** Returns the full name of a service in lower case, without a final dot. */
  public String nameOf(Exposed service) {
    return service.name().toLowerCase(Locale.ROOT) + "." + zone();
  }

  /** Whether a text is a DNS name without a final dot that can belong to a host. */
  public static boolean isName(String text) {
    return text.length() <= 253
        && Stream.of(text.split("\\.", -1)).allMatch(LABEL.asMatchPredicate());
  }
}
