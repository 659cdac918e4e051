package io.quorate.server.transport.peer;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The subject alternative names of a certificate. Neither its common name nor DNS counts, because
 * an attacker may control the reverse lookup of an address (CVE-2026-24281).
 */
public record HostNames(List<String> dnsNames, List<String> addresses) {
  // Tags of GeneralName in RFC 5280.
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  public static HostNames of(X509Certificate certificate) {
    try {
      Collection<List<?>> all =
          Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
      return new HostNames(withTag(all, DNS_NAME), withTag(all, IP_ADDRESS));
    } catch (CertificateParsingException e) {
      return new HostNames(List.of(), List.of());
    }
  }

  private static List<String> withTag(Collection<List<?>> names, int tag) {
    return names.stream()
        .filter(name -> name.get(0).equals(tag))
        .map(name -> String.valueOf(name.get(1)))
        .toList();
  }

  /** Returns whether one of the names stands for a host. A wildcard stands for the first label. */
  public boolean include(String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return addresses.stream()
          .anyMatch(
              each -> Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(each)));
    }
    String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    int dot = name.indexOf('.');
    String wildcard = dot > 0 ? "*" + name.substring(dot) : name;
    return dnsNames.stream()
        .anyMatch(each -> each.equalsIgnoreCase(name) || each.equalsIgnoreCase(wildcard));
  }

  /** Lists the names in one printable line. */
  @Override
  public String toString() {
    return Stream.concat(dnsNames.stream(), addresses.stream())
        .toList()
        .toString()
        .replaceAll("[^ -~]", "?");
  }
}
