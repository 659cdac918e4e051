package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** An HTTP client for tests that must control the connection, or send what no library would. */
public final class RawConnection implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;

  /** Small, because tests measure the heap of a server beside hundreds of these connections. */
  private static final int BUFFER_BYTES = 512;

  private final Socket socket;
  private final InputStream in;

  public record Answer(int status, String contentType, String body) {
    public JsonNode json() {
      return Contract.parse(body);
    }

    /** Returns a field of the answer, and fails if the answer is a problem. */
    public String text(String field) {
      assertThat(status).as(body).isEqualTo(200);
      return json().path(field).asText();
    }

    /** Returns the code of the problem; empty after a success. */
    public String code() {
      return status == 200 ? "" : json().path("code").asText();
    }

    /** Fails unless the description allows this answer. */
    public Answer checkedFor(Call call) {
      assertThat(Contract.ofResponse(call.method(), call.target(), status, contentType, body))
          .as("%.300s: %.1000s", call.target(), body)
          .isEmpty();
      return this;
    }
  }

  public RawConnection(int port) throws IOException {
    this(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  public RawConnection(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
  }

  /** Returns the response, after a check against the description. */
  public Answer ask(Call call) throws IOException {
    send(call.bytes());
    return read().checkedFor(call);
  }

  public void send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  public Answer read() throws IOException {
    int status = Integer.parseInt(nextLine().split(" ", 3)[1]);
    Map<String, String> headers = new HashMap<>();
    for (String line = nextLine(); !line.isEmpty(); line = nextLine()) {
      String[] parts = line.split(": ", 2);
      headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
    }
    String type = headers.getOrDefault("content-type", "");
    String body = text(Integer.parseInt(headers.getOrDefault("content-length", "0")));
    return new Answer(status, type, body);
  }

  private String text(int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("The server has closed the connection within a body.");
    }
    return new String(bytes, UTF_8);
  }

  /** Reads a line. Fails at the end of the connection. */
  public String nextLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("The server has closed the connection.");
      }
      line.write(next);
    }
    return line.toString(UTF_8).strip();
  }

  /** Closes the connection with a reset, like a process that has crashed. */
  public void abort() throws IOException {
    if (!socket.isClosed()) {
      socket.setSoLinger(true, 0);
      socket.close();
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
