package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.process.Link.Direction;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cut blocks only the given direction, and holds back the data that was sent. */
@Timeout(20)
class WireTest {
  private static final int SILENCE_MILLIS = 200;

  private final Wire wire = new Wire("test");
  private final ServerSocket target = listen();
  private final ServerSocket entrance = listen();
  private Socket dialler = new Socket();
  private Socket acceptor = new Socket();

  private static ServerSocket listen() {
    try {
      return new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @BeforeEach
  void connect() throws IOException {
    dialler = new Socket(InetAddress.getLoopbackAddress(), entrance.getLocalPort());
    wire.connect(entrance.accept(), new byte[] {1}, target.getLocalPort());
    acceptor = target.accept();
    assertThat(acceptor.getInputStream().read()).isEqualTo(1);
  }

  @AfterEach
  void close() throws IOException {
    dialler.close();
    acceptor.close();
    target.close();
    entrance.close();
  }

  private static void assertSilent(Socket socket) throws IOException {
    socket.setSoTimeout(SILENCE_MILLIS);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
    socket.setSoTimeout(0);
  }

  @Test
  void wholeWire_carriesBothWays() throws IOException {
    dialler.getOutputStream().write(7);
    acceptor.getOutputStream().write(8);

    assertThat(acceptor.getInputStream().read()).isEqualTo(7);
    assertThat(dialler.getInputStream().read()).isEqualTo(8);
  }

  @Test
  void cutWire_isSilentInThatDirectionOnly_andGoesOnWhenHealed() throws IOException {
    wire.cut(Direction.FORTH);
    dialler.getOutputStream().write(7);
    acceptor.getOutputStream().write(8);

    assertThat(dialler.getInputStream().read()).isEqualTo(8);
    assertSilent(acceptor);

    wire.heal(false);
    assertThat(acceptor.getInputStream().read()).isEqualTo(7);
  }

  @Test
  void endOfAConnection_isNotToldThroughACut() throws IOException {
    wire.cut(Direction.FORTH);
    dialler.close();
    assertSilent(acceptor);

    wire.heal(false);
    assertThat(acceptor.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void healedWithAReset_endsWhatThereWas() throws IOException {
    wire.cut(Direction.BACK);
    acceptor.getOutputStream().write(8);
    wire.heal(true);

    assertThat(acceptor.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void nobodyIsConnectedThroughACut() throws IOException {
    wire.cut(Direction.BACK);
    try (Socket late = new Socket(InetAddress.getLoopbackAddress(), entrance.getLocalPort())) {
      wire.connect(entrance.accept(), new byte[] {2}, target.getLocalPort());
      target.setSoTimeout(SILENCE_MILLIS);
      assertThatThrownBy(target::accept).isInstanceOf(SocketTimeoutException.class);

      wire.heal(false);
      target.setSoTimeout(0);
      try (Socket accepted = target.accept()) {
        assertThat(accepted.getInputStream().read()).isEqualTo(2);
      }
      assertThat(late.isConnected()).isTrue();
    }
  }
}
