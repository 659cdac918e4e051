package io.quorate.server.dns;

import io.netty.handler.codec.dns.DnsRecord;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The records of all exposed services. Names are in lower case, without a final dot. Immutable. */
final class Zone {
  private final Map<String, List<Entry>> names = new HashMap<>();

  /**
   * A record. Its buffer is a plain array, which needs no release.
   *
   * @param address the address of the target of an SRV record, if this zone has it
   */
  record Entry(DnsRecord record, @Nullable DnsRecord address) {}

  Zone(String domain, Collection<Map<String, List<Entry>>> services) {
    services.forEach(names::putAll);
    // NXDOMAIN for a parent would tell resolvers that its children do not exist either (RFC 8020).
    for (String name : List.copyOf(names.keySet())) {
      for (String parent = name; !parent.equals(domain); ) {
        parent = parent.substring(parent.indexOf('.') + 1);
        names.putIfAbsent(parent, List.of());
      }
    }
  }

  /** Returns the records of a name; null if the name does not exist. */
  @Nullable List<Entry> at(String name) {
    return names.get(name);
  }
}
