package io.quorate.server.zookeeper.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.zookeeper.protocol.ExampleFrames.Example;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Goal: the bytes of requests and answers never change unnoticed.
 *
 * <p>Method: a checked-in file has one line per operation, with the frames of a request and its
 * answer. {@link RecordsTest} compares the same codec with ZooKeeper's own classes. {@code
 * -Dquorate.rewrite=true} rewrites the file.
 */
class GoldenFramesTest {
  private static final Path FILE = Path.of("src/test/resources/zookeeper/frames.txt");
  private static final HexFormat HEX = HexFormat.of();

  private static String line(Example example) {
    return "%s > %s < %s"
        .formatted(
            example.request().code(),
            HEX.formatHex(example.requestFrame()),
            HEX.formatHex(example.replyFrame()));
  }

  @Test
  void everyOperation_isWrittenAsBefore() throws IOException {
    List<String> lines = ExampleFrames.all().stream().map(GoldenFramesTest::line).toList();
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.write(FILE, lines);
    }
    assertThat(lines).isEqualTo(Files.readAllLines(FILE));
  }

  @Test
  void everyOperation_isReadAsBefore() throws IOException {
    List<String> again = new ArrayList<>();
    List<String> lines = Files.readAllLines(FILE);
    for (String line : lines) {
      String[] parts = line.split(" ");
      OpCode code = OpCode.valueOf(parts[0]);
      ByteBuffer request = ByteBuffer.wrap(HEX.parseHex(parts[2])).position(12);
      ByteBuffer reply = ByteBuffer.wrap(HEX.parseHex(parts[4])).position(4);
      ReplyCodec.Header header = ClientFrames.readHeader(reply);
      again.add(
          line(
              new Example(RequestCodec.decode(code, request), ClientFrames.readBody(code, reply))));
      assertThat(header).isEqualTo(new ReplyCodec.Header(ExampleFrames.XID, 0x100000002L, 0));
      assertThat(request.hasRemaining() || reply.hasRemaining()).as(line).isFalse();
    }
    assertThat(again).isEqualTo(lines);
  }
}
