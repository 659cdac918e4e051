package io.quorate.server.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.quorate.server.config.DnsConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Computes the response to a message. It has no recursion. Thread-safe. */
final class Responder {
  /** Fits into the smallest IPv6 packet, so that no response is fragmented. */
  static final int UDP_BYTES_MAX = 1232;

  private static final int PLAIN_UDP_BYTES_MAX = 512;
  private static final int TCP_BYTES_MAX = 65_535;
  private static final int OPT_BYTES = 11;

  // The flags of the header.
  private static final int RESPONSE = 0x8000;
  private static final int OPCODE = 0x7800;
  private static final int AUTHORITATIVE = 0x0400;
  private static final int TRUNCATED = 0x0200;
  private static final int RECURSION_DESIRED = 0x0100;
  private static final int CHECKING_DISABLED = 0x0010;

  private static final DnsRecordType HINFO = DnsRecordType.valueOf(13);

  private final ZoneReader zones;
  private final DnsCallers callers;
  private final String domain;
  private final long ttlSeconds;
  private final DnsRecord soa;

  private record Answer(Outcome outcome, List<Zone.Entry> entries) {
    Answer(Outcome outcome) {
      this(outcome, List.of());
    }
  }

  Responder(DnsConfig config, ZoneReader zones, DnsCallers callers) {
    this.callers = callers;
    this.zones = zones;
    domain = config.zone();
    ttlSeconds = config.ttl().toSeconds();
    ByteBuf data = Unpooled.wrappedBuffer(new byte[2 * domain.length() + 35]).clear();
    RecordEncoder.writeFullName(domain, data);
    RecordEncoder.writeFullName("hostmaster." + domain, data);
    // The serial is constant, because a zxid would reveal the activity of all applications. The
    // next three times are for secondary servers. The last one limits the caching of a miss.
    data.writeInt(1).writeInt(3600).writeInt(600).writeInt(86_400).writeInt((int) ttlSeconds);
    soa = new DefaultDnsRawRecord(domain, DnsRecordType.SOA, ttlSeconds, data);
  }

  /** Returns the response to a message from TCP; null if it gets none. */
  byte @Nullable [] overTcp(byte[] message) {
    return respond(Unpooled.wrappedBuffer(message), false, TCP_BYTES_MAX);
  }

  /**
   * Returns the response to a datagram; null if it gets none.
   *
   * @param bytesMax limits the response, in addition to the size that the client accepts
   */
  byte @Nullable [] overUdp(byte[] message, int bytesMax) {
    return respond(Unpooled.wrappedBuffer(message), true, Math.min(bytesMax, UDP_BYTES_MAX));
  }

  private byte @Nullable [] respond(ByteBuf message, boolean isUdp, int bytesMax) {
    // If a response got a response, one forged packet would keep two servers busy forever.
    if (message.readableBytes() < ParsedQuery.HEADER_BYTES
        || (message.getUnsignedShort(2) & RESPONSE) != 0) {
      zones.meters().received(Outcome.DROPPED);
      return null;
    }
    ParsedQuery query = ParsedQuery.decode(message);
    Answer answer;
    if ((message.getUnsignedShort(2) & OPCODE) != 0) {
      answer = new Answer(Outcome.NOTIMP);
    } else {
      answer = query == null ? new Answer(Outcome.FORMERR) : answer(query);
    }
    Outcome outcome = answer.outcome();
    zones.meters().received(outcome);
    ByteBuf out = Unpooled.buffer(PLAIN_UDP_BYTES_MAX);
    try {
      out.writeShort(message.getUnsignedShort(0));
      out.writeShort(
          RESPONSE
              | (message.getUnsignedShort(2) & (OPCODE | RECURSION_DESIRED | CHECKING_DISABLED))
              | (outcome.isAuthoritative() ? AUTHORITATIVE : 0)
              | (outcome.code() & 0xf));
      out.writeZero(ParsedQuery.HEADER_BYTES - out.writerIndex());
      if (query != null) {
        writeSections(query, answer, isUdp, bytesMax, out);
      }
      return ByteBufUtil.getBytes(out);
    } finally {
      out.release();
    }
  }

  private Answer answer(ParsedQuery query) {
    String name = query.name();
    DnsRecordType type = query.question().type();
    if (query.edns() != null && query.edns().version() > 0) {
      return new Answer(Outcome.BADVERS);
    }
    if (!(name.equals(domain) || name.endsWith("." + domain))
        || query.question().dnsClass() != DnsRecord.CLASS_IN
        || type.equals(DnsRecordType.AXFR)
        || type.equals(DnsRecordType.IXFR)) {
      return new Answer(Outcome.REFUSED);
    }
    callers.asked(name);
    Zone zone = zones.zone();
    if (zone == null) {
      return new Answer(Outcome.SERVFAIL);
    }
    List<Zone.Entry> all = name.equals(domain) ? List.of(new Zone.Entry(soa, null)) : zone.at(name);
    if (all == null) {
      return new Answer(Outcome.NXDOMAIN);
    }
    if (type.equals(DnsRecordType.ANY) && !all.isEmpty()) {
      return new Answer(Outcome.NOERROR, List.of(new Zone.Entry(minimalAny(name), null)));
    }
    List<Zone.Entry> entries = new ArrayList<>(all);
    entries.removeIf(entry -> !entry.record().type().equals(type));
    // Many clients use only the first record.
    Collections.shuffle(entries, ThreadLocalRandom.current());
    return new Answer(entries.isEmpty() ? Outcome.NODATA : Outcome.NOERROR, entries);
  }

  /** Returns the small answer of RFC 8482, because attackers use the type ANY to get large ones. */
  private DnsRecord minimalAny(String name) {
    byte[] texts = {7, 'R', 'F', 'C', '8', '4', '8', '2', 0};
    return new DefaultDnsRawRecord(name, HINFO, ttlSeconds, Unpooled.wrappedBuffer(texts));
  }

  private void writeSections(
      ParsedQuery query, Answer answer, boolean isUdp, int bytesMax, ByteBuf out) {
    ParsedQuery.Edns edns = query.edns();
    int accepted = Math.max(PLAIN_UDP_BYTES_MAX, edns == null ? 0 : edns.udpBytesMax());
    int end = (isUdp ? Math.min(accepted, bytesMax) : bytesMax) - (edns == null ? 0 : OPT_BYTES);
    RecordEncoder encoder = new RecordEncoder(query.name());
    out.setShort(4, 1).writeBytes(query.questionBytes());

    List<Zone.Entry> entries = answer.entries();
    int answers = write(entries.stream().map(Zone.Entry::record).toList(), encoder, end, out);
    boolean isMiss = answer.outcome().isAuthoritative() && entries.isEmpty();
    int authorities = write(isMiss ? List.of(soa) : List.of(), encoder, end, out);
    int additional = 0;
    if (answers < entries.size() || (isMiss && authorities == 0)) {
      zones.meters().truncated();
      if (isUdp) { // over TCP, the flag would make clients discard the best possible answer
        out.setShort(2, out.getUnsignedShort(2) | TRUNCATED);
      }
    } else {
      // Clients can ask for a missing address, so its absence is no truncation (RFC 2181).
      List<DnsRecord> addresses =
          entries.stream().map(Zone.Entry::address).filter(Objects::nonNull).distinct().toList();
      additional = write(addresses, encoder, end, out);
    }
    if (edns != null) {
      long fields = ((long) answer.outcome().code() >> 4 << 24) | (edns.wantsDnssec() ? 0x8000 : 0);
      encoder.write(
          new DefaultDnsRawRecord(
              ".", DnsRecordType.OPT, UDP_BYTES_MAX, fields, Unpooled.EMPTY_BUFFER),
          out);
      additional++;
    }
    out.setShort(6, answers).setShort(8, authorities).setShort(10, additional);
  }

  /** Writes the records that fit before the offset {@code end}, and returns their number. */
  private static int write(List<DnsRecord> records, RecordEncoder encoder, int end, ByteBuf out) {
    int count = 0;
    for (DnsRecord record : records) {
      int before = out.writerIndex();
      encoder.write(record, out);
      if (out.writerIndex() > end) {
        out.writerIndex(before);
        break;
      }
      count++;
    }
    return count;
  }
}
