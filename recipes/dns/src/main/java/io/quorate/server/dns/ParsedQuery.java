package io.quorate.server.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordEncoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.ReferenceCountUtil;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A well-formed query. Netty decodes its records. Netty's decoders of whole messages do not fit,
 * because they lose the id of a malformed query, which the response FORMERR needs.
 *
 * @param question the only question
 * @param questionBytes the question as the client has written it
 * @param edns null if the client does not use EDNS
 */
record ParsedQuery(DnsQuestion question, ByteBuf questionBytes, @Nullable Edns edns) {
  static final int HEADER_BYTES = 12;

  /** A query has one OPT record, and perhaps a signature or the SOA record of a transfer. */
  private static final int RECORDS_MAX = 4;

  /** The fields of an OPT record (RFC 6891). */
  record Edns(int udpBytesMax, int version, boolean wantsDnssec) {}

  /** Decodes a message that has a header. Returns null if it is malformed. */
  static @Nullable ParsedQuery decode(ByteBuf message) {
    int records =
        message.getUnsignedShort(6) + message.getUnsignedShort(8) + message.getUnsignedShort(10);
    if (message.getUnsignedShort(4) != 1 || records > RECORDS_MAX) {
      return null;
    }
    try {
      ByteBuf in = message.duplicate().readerIndex(HEADER_BYTES);
      DnsQuestion question = DnsRecordDecoder.DEFAULT.decodeQuestion(in);
      // Netty converts names to text, which changes a label with a dot or a byte outside ASCII.
      // Such a name must not pass for another one.
      ByteBuf bytes = Unpooled.wrappedBuffer(new byte[question.name().length() + 5]).clear();
      DnsRecordEncoder.DEFAULT.encodeQuestion(question, bytes);
      if (!bytes.equals(message.slice(HEADER_BYTES, in.readerIndex() - HEADER_BYTES))) {
        return null;
      }
      Edns edns = null;
      for (int i = 0; i < records; i++) {
        DnsRecord record = DnsRecordDecoder.DEFAULT.decodeRecord(in);
        ReferenceCountUtil.release(record); // only its header is needed
        if (record == null || (edns != null && record.type().equals(DnsRecordType.OPT))) {
          return null;
        }
        if (record.type().equals(DnsRecordType.OPT)) {
          long fields = record.timeToLive();
          edns = new Edns(record.dnsClass(), (int) (fields >> 16) & 0xff, (fields & 0x8000) != 0);
        }
      }
      return new ParsedQuery(question, bytes, edns);
    } catch (Exception e) { // the decoder has no exception of its own
      return null;
    }
  }

  /** Returns the name of the question in lower case, without the final dot. */
  String name() {
    String name = question.name();
    return name.substring(0, name.length() - 1).toLowerCase(Locale.ROOT);
  }
}
