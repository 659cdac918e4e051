package io.quorate.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.TextFormat;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.protocol.wire.Wire;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class NativeCodecTest {
  private static final String CLIENTS = "io.quorate.protocol.ExampleMessages#ofClients";
  private static final String SERVERS = "io.quorate.protocol.ExampleMessages#ofServers";

  @ParameterizedTest
  @MethodSource(CLIENTS)
  void clientMessage_encodedAndDecoded_isTheSame(ClientMessage message) throws ProtocolException {
    ByteBuffer body = ByteBuffer.wrap(NativeCodec.encode(message));
    assertThat(NativeCodec.decodeClient(body)).usingRecursiveComparison().isEqualTo(message);
    assertThat(body.position()).isZero();
  }

  @ParameterizedTest
  @MethodSource(SERVERS)
  void serverMessage_encodedAndDecoded_isTheSame(ServerMessage message) throws ProtocolException {
    ByteBuffer body = ByteBuffer.wrap(NativeCodec.encode(message));
    assertThat(NativeCodec.decodeServer(body)).usingRecursiveComparison().isEqualTo(message);
    assertThat(body.position()).isZero();
  }

  @Test
  void nullAndEmptyData_stayApart() throws ProtocolException {
    for (byte[] data : new byte[][] {null, {}}) {
      ClientMessage write =
          new ClientMessage.Write(1, 1, 0, new WriteOp.Create("/a", data, CreateMode.PERSISTENT));
      ClientMessage.Write decoded =
          (ClientMessage.Write)
              NativeCodec.decodeClient(ByteBuffer.wrap(NativeCodec.encode(write)));
      assertThat(((WriteOp.Create) decoded.op()).data()).isEqualTo(data);
    }
  }

  @ParameterizedTest
  @MethodSource(CLIENTS)
  void cutOrFlippedClientMessage_isAMessageOrAProtocolException(ClientMessage message) {
    for (byte[] damaged : damages(NativeCodec.encode(message))) {
      Throwable thrown = catchThrowable(() -> NativeCodec.decodeClient(ByteBuffer.wrap(damaged)));
      assertThat(thrown == null || thrown instanceof ProtocolException).as("%s", thrown).isTrue();
    }
  }

  @ParameterizedTest
  @MethodSource(SERVERS)
  void cutOrFlippedServerMessage_isAMessageOrAProtocolException(ServerMessage message) {
    for (byte[] damaged : damages(NativeCodec.encode(message))) {
      Throwable thrown = catchThrowable(() -> NativeCodec.decodeServer(ByteBuffer.wrap(damaged)));
      assertThat(thrown == null || thrown instanceof ProtocolException).as("%s", thrown).isTrue();
    }
  }

  /** Every prefix, and every single flipped bit. */
  private static List<byte[]> damages(byte[] whole) {
    List<byte[]> damages = new ArrayList<>();
    for (int length = 0; length < whole.length; length++) {
      damages.add(Arrays.copyOf(whole, length));
    }
    for (int bit = 0; bit < whole.length * 8; bit++) {
      byte[] flipped = whole.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      damages.add(flipped);
    }
    return damages;
  }

  @Test
  void randomBytes_areAMessageOrAProtocolException() {
    Random random = new Random(20260101);
    int refused = 0;
    for (int i = 0; i < 5_000; i++) {
      byte[] bytes = new byte[random.nextInt(200)];
      random.nextBytes(bytes);
      if (bytes.length > 0 && random.nextBoolean()) {
        bytes[0] = (byte) ((1 + random.nextInt(11)) << 3 | 2);
      }
      Throwable client = catchThrowable(() -> NativeCodec.decodeClient(ByteBuffer.wrap(bytes)));
      Throwable server = catchThrowable(() -> NativeCodec.decodeServer(ByteBuffer.wrap(bytes)));
      assertThat(client == null || client instanceof ProtocolException).as("%s", client).isTrue();
      assertThat(server == null || server instanceof ProtocolException).as("%s", server).isTrue();
      refused += client == null ? 0 : 1;
    }
    assertThat(refused).isGreaterThan(1_000);
  }

  @Test
  void emptyBody_isAnUnknownMessage() {
    assertThatThrownBy(() -> NativeCodec.decodeClient(ByteBuffer.allocate(0)))
        .isInstanceOfSatisfying(
            ProtocolException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNIMPLEMENTED));
  }

  @Test
  void oversizedBody_isRefusedUnread() {
    ByteBuffer body = ByteBuffer.allocate(Framing.BODY_BYTES_MAX + 1);
    assertThatThrownBy(() -> NativeCodec.decodeServer(body))
        .isInstanceOfSatisfying(
            ProtocolException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.REQUEST_TOO_LARGE));
    assertThat(body.position()).isZero();
  }

  /**
   * Each row has a valid message in protobuf's text format, a part of it, and the replacement for
   * that part.
   */
  static Stream<Arguments> outOfRange() {
    String check = "check_version { path: '/a' }";
    String ops = "ops { " + check + " }";
    String write = "write { xid: 1 number: 1 confirmed_up_to: 0 op { " + check + " } }";
    String multi = "write { xid: 1 number: 1 op { multi { " + ops + " } } }";
    String create = "write { xid: 1 number: 1 op { create { path: '/a' mode: 0 } } }";
    String read = "read { xid: 1 watch_id: 1 op { get { path: '/' } } }";
    String children = "read { xid: 1 op { children { path: '/' limit: 1 } } }";
    String addWatch = "add_watch { xid: 1 watch_id: 1 path: '/' kind: 4 }";
    String open = "open_session { timeout_millis: 1 client_name: 'x' }";
    String attach = "attach_session { session_id: 1 secret: '0123456789abcdef' }";
    String resume = "resume_watches { xid: 1 watches { watch_id: 1 path: '/' kind: 5 } }";
    return Stream.of(
        arguments(write, "number: 1", "number: 0"),
        arguments(write, "number: 1", "number: -1"),
        arguments(write, "confirmed_up_to: 0", "confirmed_up_to: 1"),
        arguments(write, "confirmed_up_to: 0", "confirmed_up_to: -1"),
        arguments(write, check, ""),
        arguments(write, check, "read { get { path: '/' } }"),
        arguments(multi, ops, ""),
        arguments(multi, check, "read { children_data { path: '/a' limit: 1 } }"),
        arguments(multi, check, "read { get_lifetime { path: '/a' } }"),
        arguments(multi, check, "multi { " + ops + " }"),
        arguments(multi, ops, ops.repeat(DataLimits.MULTI_OPS_MAX + 1)),
        arguments(create, "mode: 0", "mode: 8"),
        arguments(read, "watch_id: 1", "watch_id: -1"),
        arguments(read, "get { path: '/' }", ""),
        arguments(children, "limit: 1", ""),
        arguments(addWatch, "kind: 4", "kind: 1"),
        arguments(addWatch, "watch_id: 1", ""),
        arguments(open, "timeout_millis: 1", ""),
        arguments(open, "'x'", "'" + "x".repeat(Framing.CLIENT_NAME_CHARS_MAX + 1) + "'"),
        arguments(attach, "0123456789abcdef", "0123456789abcde"),
        arguments(resume, "kind: 5", "kind: 9"));
  }

  @ParameterizedTest
  @MethodSource("outOfRange")
  void fieldOutOfRange_isRefused(String valid, String part, String replacement) throws Exception {
    NativeCodec.decodeClient(body(valid));
    ByteBuffer altered = body(valid.replace(part, replacement));
    assertThatThrownBy(() -> NativeCodec.decodeClient(altered))
        .isInstanceOf(ProtocolException.class);
  }

  private static ByteBuffer body(String text) throws TextFormat.ParseException {
    return ByteBuffer.wrap(TextFormat.parse(text, Wire.ClientFrame.class).toByteArray());
  }

  @Test
  void firstFrames_fitTheirLimit() {
    ClientMessage open = new ClientMessage.OpenSession(Long.MAX_VALUE, "\u4e2d".repeat(256));
    assertThat(NativeCodec.encode(open).length)
        .isLessThanOrEqualTo(Framing.BODY_BYTES_BEFORE_SESSION_MAX);
  }

  @Test
  void magic_hasItsHighBitSetAndNamesTheVersion() {
    assertThat(Framing.magic()).containsExactly(0xD1, 'Q', 'R', Framing.VERSION);
  }
}
