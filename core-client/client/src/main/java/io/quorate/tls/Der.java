package io.quorate.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** A value in the binary encoding of certificates and keys (X.690). */
final class Der {
  static final int INTEGER = 0x02;
  static final int OCTET_STRING = 0x04;
  static final int SEQUENCE = 0x30;

  final int tag;
  final byte[] content;

  Der(int tag, byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Stream.of(parts).forEach(all::writeBytes);
    this.tag = tag;
    this.content = all.toByteArray();
  }

  /** Returns the fields of an encoded sequence; none if the bytes are anything else. */
  static List<Der> fieldsOf(byte[] encoded) {
    List<Der> values = parse(encoded);
    return values.size() == 1 ? values.get(0).fields() : List.of();
  }

  /** Returns the fields of this sequence; none if it is damaged or has another type. */
  List<Der> fields() {
    return tag == SEQUENCE ? parse(content) : List.of();
  }

  private static List<Der> parse(byte[] bytes) {
    List<Der> values = new ArrayList<>();
    for (int at = 0; at < bytes.length; ) {
      if (bytes.length - at < 2) {
        return List.of();
      }
      int tag = bytes[at++] & 0xFF;
      int length = bytes[at++] & 0xFF;
      if (length > 0x7F) {
        int digits = length & 0x7F;
        if (digits > 3 || digits > bytes.length - at) {
          return List.of();
        }
        length = new BigInteger(1, bytes, at, digits).intValue();
        at += digits;
      }
      if (length > bytes.length - at) {
        return List.of();
      }
      values.add(new Der(tag, Arrays.copyOfRange(bytes, at, at + length)));
      at += length;
    }
    return values;
  }

  /** Returns the content in hexadecimal, by which object identifiers are compared. */
  String hex() {
    return HexFormat.of().formatHex(content);
  }

  /** Encodes a value of less than 64 KiB. */
  byte[] encoded() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.length > 0xFF) {
      out.write(0x82);
      out.write(content.length >> 8);
    } else if (content.length > 0x7F) {
      out.write(0x81);
    }
    out.write(content.length);
    out.writeBytes(content);
    return out.toByteArray();
  }
}
