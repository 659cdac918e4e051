package io.quorate.spring.starter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipes.discovery.Instance;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import javax.naming.NamingException;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.Test;

/** The published test kit speaks the same protocols as {@code quorate server}. */
class FrontendsTest {
  @Test
  void testKit_answersDnsHttpAndZooKeeper_alsoAfterARestart() throws IOException {
    try (EmbeddedEnsemble ensemble =
            EmbeddedEnsemble.builder().servers(1).setting("dns.services", "pay").start();
        var registration =
            Quorate.on(ensemble.client("pay"))
                .register("pay", Instance.at("192.0.2.7", 8080))
                .start()) {
      int dnsPort = ensemble.dnsAddress(1).getPort();
      URI http = ensemble.httpUri(1);
      ensemble.await("the instance in DNS", () -> resolve(dnsPort).contains("192.0.2.7"));

      ensemble.restart(1);
      ensemble.awaitServing();

      ensemble.await("the instance in DNS", () -> resolve(dnsPort).contains("192.0.2.7"));
      try (InputStream answer = http.resolve("/v1/services").toURL().openStream()) {
        assertThat(answer).asString(UTF_8).contains("pay");
      }
      try (Socket socket = new Socket(http.getHost(), http.getPort())) {
        socket.getOutputStream().write("srvr".getBytes(UTF_8));
        assertThat(socket.getInputStream()).asString(UTF_8).contains("Mode: standalone");
      }
    }
  }

  @SuppressWarnings("BanJNDI") // It only sends a DNS query to the embedded server.
  private static String resolve(int port) {
    try {
      return new InitialDirContext()
          .getAttributes("dns://127.0.0.1:" + port + "/pay.quorate.internal", new String[] {"A"})
          .toString();
    } catch (NamingException e) {
      return e.toString();
    }
  }
}
