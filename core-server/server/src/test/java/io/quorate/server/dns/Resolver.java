package io.quorate.server.dns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.NetUtil;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A DNS client that can send any bytes, and shows records in the form of a zone file. */
public record Resolver(InetSocketAddress server) {
  static final int ID = 0x1234;
  private static final int TIMEOUT_MILLIS = 60_000;

  /** A response. Each record is a text such as {@code pay.test. 5 A 10.0.0.1}. */
  public record Response(
      int bytes,
      int id,
      int flags,
      String question,
      List<String> answers,
      List<String> authorities,
      List<String> additional) {

    static Response parse(byte[] message) {
      ByteBuf in = Unpooled.wrappedBuffer(message).readerIndex(12);
      String question = "";
      if (in.getUnsignedShort(4) == 1) {
        question = DefaultDnsRecordDecoder.decodeName(in);
        in.skipBytes(4);
      }
      Response response =
          new Response(
              message.length,
              in.getUnsignedShort(0),
              in.getUnsignedShort(2),
              question,
              records(in, in.getUnsignedShort(6)),
              records(in, in.getUnsignedShort(8)),
              records(in, in.getUnsignedShort(10)));
      assertThat(in.readableBytes()).as("bytes after the last record").isZero();
      return response;
    }

    private static List<String> records(ByteBuf in, int count) {
      List<String> records = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        String name = DefaultDnsRecordDecoder.decodeName(in);
        String type = DnsRecordType.valueOf(in.readUnsignedShort()).name();
        int dnsClass = in.readUnsignedShort();
        long ttl = in.readUnsignedInt();
        // In a slice, a compressed name cannot be decoded.
        ByteBuf data = in.readSlice(in.readUnsignedShort());
        String text =
            switch (type) {
              case "A", "AAAA" -> NetUtil.bytesToIpAddress(ByteBufUtil.getBytes(data));
              case "SRV" ->
                  "%d %d %d %s"
                      .formatted(
                          data.readUnsignedShort(),
                          data.readUnsignedShort(),
                          data.readUnsignedShort(),
                          DefaultDnsRecordDecoder.decodeName(data));
              case "SOA" -> "minimum=" + data.getInt(data.writerIndex() - 4);
              case "OPT" -> "udp=" + dnsClass;
              default -> data.toString(ISO_8859_1).trim();
            };
        records.add(name + " " + ttl + " " + type + " " + text);
      }
      return records;
    }

    public String code() {
      return List.of("NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED")
          .get(flags & 0xf);
    }

    boolean isAuthoritative() {
      return (flags & 0x400) != 0;
    }

    boolean isTruncated() {
      return (flags & 0x200) != 0;
    }

    /** Returns the data of the answers, sorted. */
    public List<String> data() {
      return answers.stream().map(record -> record.split(" ", 4)[3]).sorted().toList();
    }
  }

  /** Returns a query that asks for recursion. A {@code |} in the name is a dot inside a label. */
  public static byte[] query(String name, DnsRecordType type) {
    ByteBuf out = Unpooled.wrappedBuffer(new byte[1024]).clear();
    out.writeShort(ID).writeShort(0x100).writeShort(1).writeZero(6);
    for (String label : name.isEmpty() ? new String[0] : name.split("\\.", -1)) {
      out.writeByte(label.length()).writeBytes(label.replace('|', '.').getBytes(ISO_8859_1));
    }
    return ByteBufUtil.getBytes(out.writeByte(0).writeShort(type.intValue()).writeShort(1));
  }

  /** Adds an OPT record to a query. */
  public static byte[] withEdns(byte[] query, int udpBytes, int version) {
    byte[] longer = Arrays.copyOf(query, query.length + 11);
    longer[11]++;
    Unpooled.wrappedBuffer(longer)
        .setShort(query.length + 1, DnsRecordType.OPT.intValue())
        .setShort(query.length + 3, udpBytes)
        .setByte(query.length + 6, version);
    return longer;
  }

  /** Uses TCP for SRV, because the limit for large datagrams could shorten the response. */
  public Response ask(String name, DnsRecordType type) {
    return type.equals(DnsRecordType.SRV) ? tcp(query(name, type)) : udp(query(name, type));
  }

  /** Sends the messages from one socket, and returns the first response. */
  public Response udp(byte[]... messages) {
    try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0))) {
      socket.connect(server);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      for (byte[] message : messages) {
        socket.send(new DatagramPacket(message, message.length));
      }
      DatagramPacket packet = new DatagramPacket(new byte[65_535], 65_535);
      socket.receive(packet);
      return Response.parse(Arrays.copyOf(packet.getData(), packet.getLength()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Response tcp(byte[] message) {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(framed(message));
      return read(socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Socket connect() throws IOException {
    Socket socket = new Socket(server.getAddress(), server.getPort());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  static byte[] framed(byte[] message) {
    byte[] frame = new byte[message.length + 2];
    Unpooled.wrappedBuffer(frame).setShort(0, message.length).setBytes(2, message);
    return frame;
  }

  static Response read(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return Response.parse(in.readNBytes(in.readUnsignedShort()));
  }
}
