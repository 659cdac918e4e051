package io.quorate.server.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.dns.DefaultDnsRecordEncoder;
import io.netty.handler.codec.dns.DnsRecord;

/**
 * Adds name compression to Netty's encoder. The end of a name becomes a pointer into the question,
 * which also gives it the same upper and lower case.
 */
final class RecordEncoder extends DefaultDnsRecordEncoder {
  private static final int POINTER = 0xc000;

  /** With a dot before and after each label. */
  private final String question;

  /**
   * @param question the name of the question in lower case, without a final dot
   */
  RecordEncoder(String question) {
    this.question = "." + question + ".";
  }

  /** Writes a name without compression. */
  static void writeFullName(String name, ByteBuf out) {
    new RecordEncoder("").encodeName(name + ".", out);
  }

  void write(DnsRecord record, ByteBuf out) {
    try {
      encodeRecord(record, out);
    } catch (Exception e) {
      throw new IllegalStateException("cannot encode " + record, e);
    }
  }

  @Override
  protected void encodeName(String name, ByteBuf out) {
    String dotted = "." + name;
    for (int dot = 0, next; (next = dotted.indexOf('.', dot + 1)) > dot + 1; dot = next) {
      if (question.endsWith(dotted.substring(dot))) {
        // In a message, the length of a label takes the place of the dot before it.
        int offset = question.length() - (dotted.length() - dot);
        out.writeShort(POINTER | (ParsedQuery.HEADER_BYTES + offset));
        return;
      }
      out.writeByte(next - dot - 1);
      ByteBufUtil.writeAscii(out, dotted.substring(dot + 1, next));
    }
    out.writeByte(0);
  }
}
