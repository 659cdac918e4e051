package io.quorate.server.access;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * An IP address or the beginning of one, for example {@code 10.0.0.7}, {@code 10.0.0.0/8} or {@code
 * fd00::/8}. Names are not looked up. An IPv4 address in IPv6 form ({@code ::ffff:10.0.0.7}) is an
 * IPv4 address.
 *
 * <p>All servers must read a text in the same way, whatever their Java version is. So this class
 * does not use {@code InetAddress}.
 */
final class IpPrefix {
  private static final int IPV4_BYTES = 4;
  private static final int IPV6_GROUPS = 8;
  private static final int MAPPED_FROM = 12;

  private final byte[] address;
  private final int bits;

  private IpPrefix(byte[] address, int bits) {
    this.address = address;
    this.bits = bits;
  }

  /** Null if the text is neither an address nor a prefix. */
  static @Nullable IpPrefix parse(String text) {
    int slash = text.indexOf('/');
    byte[] address = address(slash < 0 ? text : text.substring(0, slash));
    if (address == null) {
      return null;
    }
    int max = address.length * Byte.SIZE;
    int bits = slash < 0 ? max : decimal(text.substring(slash + 1), max);
    return bits < 0 ? null : new IpPrefix(address, bits);
  }

  /** Whether an address begins with these bits. */
  boolean covers(String text) {
    byte[] other = address(text);
    if (other == null || other.length != address.length) {
      return false;
    }
    int whole = bits / Byte.SIZE;
    if (!Arrays.equals(address, 0, whole, other, 0, whole)) {
      return false;
    }
    int rest = bits % Byte.SIZE;
    int shift = Byte.SIZE - rest;
    return rest == 0 || (address[whole] & 0xFF) >> shift == (other[whole] & 0xFF) >> shift;
  }

  private static byte @Nullable [] address(String text) {
    return text.indexOf(':') < 0 ? ipv4(text) : ipv6(text);
  }

  private static byte @Nullable [] ipv4(String text) {
    String[] parts = text.split("\\.", IPV4_BYTES + 1);
    if (parts.length != IPV4_BYTES) {
      return null;
    }
    byte[] address = new byte[IPV4_BYTES];
    for (int i = 0; i < IPV4_BYTES; i++) {
      int value = decimal(parts[i], 0xFF);
      if (value < 0) {
        return null;
      }
      address[i] = (byte) value;
    }
    return address;
  }

  private static byte @Nullable [] ipv6(String text) {
    String groups = withIpv4TailAsGroups(text);
    int gap = groups == null ? -1 : groups.indexOf("::");
    if (groups != null && gap >= 0) {
      String before = groups.substring(0, gap);
      String after = groups.substring(gap + 2);
      int zeros = IPV6_GROUPS - groupsIn(before) - groupsIn(after);
      if (zeros < 1) {
        return null;
      }
      groups =
          (before.isEmpty() ? "" : before + ":")
              + "0:".repeat(zeros - 1)
              + (after.isEmpty() ? "0" : "0:" + after);
    }
    if (groups == null || groupsIn(groups) != IPV6_GROUPS) {
      return null;
    }
    ByteBuffer address = ByteBuffer.allocate(2 * IPV6_GROUPS);
    for (String group : groups.split(":", -1)) {
      int value = hexadecimal(group);
      if (value < 0) {
        return null;
      }
      address.putShort((short) value);
    }
    return unmapped(address.array());
  }

  /** Stops counting after one group too many. */
  private static int groupsIn(String text) {
    return text.isEmpty() ? 0 : text.split(":", IPV6_GROUPS + 1).length;
  }

  /** Writes {@code ::ffff:1.2.3.4} as {@code ::ffff:102:304}; null if it ends in something else. */
  private static @Nullable String withIpv4TailAsGroups(String text) {
    if (text.indexOf('.') < 0) {
      return text;
    }
    int colon = text.lastIndexOf(':');
    byte[] tail = ipv4(text.substring(colon + 1));
    return tail == null
        ? null
        : text.substring(0, colon + 1)
            + Integer.toHexString((tail[0] & 0xFF) << 8 | (tail[1] & 0xFF))
            + ":"
            + Integer.toHexString((tail[2] & 0xFF) << 8 | (tail[3] & 0xFF));
  }

  private static byte[] unmapped(byte[] address) {
    for (int i = 0; i < MAPPED_FROM; i++) {
      if (address[i] != (byte) (i < MAPPED_FROM - 2 ? 0 : 0xFF)) {
        return address;
      }
    }
    return Arrays.copyOfRange(address, MAPPED_FROM, address.length);
  }

  /** Reads a decimal number, with leading zeros as in ZooKeeper; -1 if it is above the maximum. */
  private static int decimal(String text, int max) {
    int value = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < '0' || c > '9' || value > max) {
        return -1;
      }
      value = value * 10 + (c - '0');
    }
    return text.isEmpty() || value > max ? -1 : value;
  }

  /** Reads one to four hexadecimal digits; -1 for any other text. */
  private static int hexadecimal(String text) {
    boolean legal =
        !text.isEmpty() && text.length() <= 4 && text.chars().allMatch(HexFormat::isHexDigit);
    return legal ? HexFormat.fromHexDigits(text) : -1;
  }
}
