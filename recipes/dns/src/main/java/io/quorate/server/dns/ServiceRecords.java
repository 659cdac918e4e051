package io.quorate.server.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.NetUtil;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.server.config.DnsConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts the instances of one service to records.
 *
 * <pre>
 *   pay.DOMAIN            A, AAAA and SRV of the instances that should get requests
 *   _pay._tcp.DOMAIN      the same SRV records, under the name of RFC 2782
 *   10-0-0-7.pay.DOMAIN   the address of a registered instance, as the target of SRV records
 * </pre>
 */
final class ServiceRecords {
  private static final int SRV_WEIGHT_MAX = 65_535;

  /** HAProxy divides the weight of a record by this number. Other clients use only the ratio. */
  private static final int SRV_WEIGHT_UNIT = 256;

  private static final int PERCENT = 100;

  private final String name;
  private final long ttlSeconds;

  /** The address records of the targets, by name. */
  private final Map<String, DnsRecord> targets = new HashMap<>();

  private record Endpoint(String target, int port) {}

  private ServiceRecords(String name, long ttlSeconds) {
    this.name = name;
    this.ttlSeconds = ttlSeconds;
  }

  /** Returns the records by their names. The two names of the service are always present. */
  static Map<String, List<Zone.Entry>> of(String name, Instances instances, long ttlSeconds) {
    return new ServiceRecords(name, ttlSeconds).build(instances);
  }

  /** Returns why some records cannot show an instance, to follow its path; null if all can. */
  static @Nullable String problemWith(Instance instance) {
    if (!isUsable(instance.host())) {
      return "has no usable address or host name, so it has no records";
    }
    if (address(instance.host()) == null) {
      return "has a host name, so it has only SRV records. Register an IP address for A and AAAA";
    }
    return instance.port() == 0 ? "has no port, so it has no SRV record" : null;
  }

  /** Whether a host is a DNS name or an address other than the wildcard. */
  static boolean isUsable(String host) {
    byte[] address = address(host);
    return address == null
        ? DnsConfig.isName(hostName(host))
        : !Arrays.equals(address, new byte[address.length]);
  }

  private static byte @Nullable [] address(String host) {
    return host.length() > 253 ? null : NetUtil.createByteArrayFromIpAddressString(host);
  }

  private static String hostName(String host) {
    String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    return name.toLowerCase(Locale.ROOT);
  }

  private Map<String, List<Zone.Entry>> build(Instances all) {
    Instances usable = all.only(each -> isUsable(each.host()));
    // A cached SRV record can still name an instance that drains, so its target must resolve.
    usable.entries().forEach(entry -> addTarget(entry.instance()));
    Map<String, List<Zone.Entry>> names = new HashMap<>();
    targets.forEach((target, record) -> names.put(target, List.of(new Zone.Entry(record, null))));

    List<Instance> chosen = usable.preferred();
    List<Zone.Entry> entries = new ArrayList<>(services(name, chosen));
    Map<String, Zone.Entry> addresses = new LinkedHashMap<>();
    for (Instance instance : chosen) {
      byte[] address = address(instance.host());
      if (address != null) {
        addresses.put(target(instance), new Zone.Entry(addressRecord(name, address), null));
      }
    }
    entries.addAll(addresses.values());
    names.put(name, entries);
    String rfc2782 = rfc2782(name);
    names.put(rfc2782, services(rfc2782, chosen));
    return names;
  }

  /** Returns the second name of a service. */
  static String rfc2782(String name) {
    return "_" + name.replaceFirst("\\.", "._tcp.");
  }

  private void addTarget(Instance instance) {
    byte[] address = address(instance.host());
    if (address != null) {
      targets.computeIfAbsent(target(instance), target -> addressRecord(target, address));
    }
  }

  private String target(Instance instance) {
    byte[] address = address(instance.host());
    if (address == null) {
      return hostName(instance.host());
    }
    String label =
        address.length == 4
            ? NetUtil.bytesToIpAddress(address).replace('.', '-')
            : HexFormat.of().formatHex(address);
    return label + "." + name;
  }

  private DnsRecord addressRecord(String owner, byte[] address) {
    DnsRecordType type = address.length == 4 ? DnsRecordType.A : DnsRecordType.AAAA;
    return new DefaultDnsRawRecord(owner, type, ttlSeconds, Unpooled.wrappedBuffer(address));
  }

  private List<Zone.Entry> services(String owner, List<Instance> instances) {
    Map<Endpoint, Integer> weights = new LinkedHashMap<>();
    for (Instance instance : instances) {
      if (instance.port() > 0) {
        weights.merge(
            new Endpoint(target(instance), instance.port()), instance.effectiveWeight(), Math::max);
      }
    }
    long heaviest = weights.values().stream().reduce(1, Math::max);
    List<Zone.Entry> entries = new ArrayList<>();
    weights.forEach(
        (endpoint, weight) -> {
          ByteBuf data = Unpooled.wrappedBuffer(new byte[8 + endpoint.target().length()]).clear();
          data.writeShort(0).writeShort(srvWeight(weight, heaviest)).writeShort(endpoint.port());
          RecordEncoder.writeFullName(endpoint.target(), data); // RFC 2782 forbids compression
          DnsRecord record = new DefaultDnsRawRecord(owner, DnsRecordType.SRV, ttlSeconds, data);
          entries.add(new Zone.Entry(record, targets.get(endpoint.target())));
        });
    return entries;
  }

  /** Never returns 0, because HAProxy sends nothing to such a server. */
  private static int srvWeight(long weight, long heaviest) {
    long scaled =
        heaviest * SRV_WEIGHT_UNIT / PERCENT <= SRV_WEIGHT_MAX
            ? weight * SRV_WEIGHT_UNIT / PERCENT
            : weight * SRV_WEIGHT_MAX / heaviest;
    return (int) Math.max(1, scaled);
  }
}
