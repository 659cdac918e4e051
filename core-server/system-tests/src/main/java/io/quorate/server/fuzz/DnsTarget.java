package io.quorate.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.dns.DnsRecordType;
import io.quorate.Quorate;
import io.quorate.recipes.discovery.Instance;
import io.quorate.server.dns.Resolver;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sends damaged queries to the DNS port, over UDP and TCP. Each query with a complete header must
 * get a well-formed response, and other messages must get none.
 */
final class DnsTarget implements FuzzTarget {
  private static final String NAME = LiveServer.SERVICE + ".quorate.internal";
  private static final int HEADER_BYTES = 12;
  private static final int MESSAGE_BYTES_MAX = 1_232;

  private final LiveServer server;
  private final List<byte[]> valid = new ArrayList<>();
  private Resolver resolver;

  DnsTarget(LiveServer server) {
    this.server = server;
    for (String name : List.of(NAME, "_pay._tcp.quorate.internal", "10-0-0-1." + NAME, "other")) {
      for (String type : List.of("A", "AAAA", "SRV", "SOA", "ANY")) {
        byte[] query = Resolver.query(name, DnsRecordType.valueOf(type));
        valid.addAll(List.of(query, Resolver.withEdns(query, 1_232, 0)));
      }
    }
  }

  @Override
  public List<byte[]> seeds() {
    return valid.stream()
        .flatMap(query -> Stream.of(FuzzInput.seed(query, 0), FuzzInput.seed(query, 1)))
        .toList();
  }

  @Override
  public boolean run(FuzzInput input) throws IOException, InterruptedException {
    if (resolver == null) {
      resolver = new Resolver(server.dnsAddress());
      Quorate.on(server.client()).register(LiveServer.SERVICE, Instance.at("10.0.0.1", 80)).start();
      Await.until("the instance", () -> !resolver.ask(NAME, DnsRecordType.A).answers().isEmpty());
    }
    boolean overTcp = input.oneIn(8);
    byte[] message = input.take(MESSAGE_BYTES_MAX);
    boolean isQuery = message.length >= HEADER_BYTES && (message[2] & 0x80) == 0;
    Resolver.Response response;
    if (isQuery) {
      response = overTcp ? resolver.tcp(message) : resolver.udp(message);
      assertThat(response.id()).isEqualTo((message[0] & 0xff) << 8 | (message[1] & 0xff));
      assertThat(response.code()).isNotEqualTo("SERVFAIL");
    } else {
      response = resolver.udp(message, valid.get(0));
      assertThat(response.data()).as("the answer to the next query").containsExactly("10.0.0.1");
    }
    server.checkHealth();
    return isQuery && !response.code().equals("FORMERR");
  }
}
