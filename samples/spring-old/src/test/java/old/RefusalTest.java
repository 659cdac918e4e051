package old;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** On an old Spring Boot, the starter refuses to start before it connects to any server. */
class RefusalTest {
  private static final String REFUSAL = "needs Spring Boot 3.5 or newer";

  private ServerSocketChannel server;

  @EnableAutoConfiguration
  static class Shop {}

  @BeforeEach
  void listen() throws IOException {
    server = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
    server.configureBlocking(false);
  }

  @AfterEach
  void requireNoConnection() throws IOException {
    try (ServerSocketChannel closing = server) {
      assertThat(closing.accept()).isNull();
    }
  }

  private String address() {
    return "127.0.0.1:" + server.socket().getLocalPort();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void application_isRefused(boolean enabled) {
    String[] settings = {
      "--quorate.enabled=" + enabled,
      "--quorate.connect=" + address(),
      "--spring.application.name=shop",
      "--spring.config.import=quorate:"
    };

    assertThatThrownBy(() -> SpringApplication.run(Shop.class, settings).close())
        .hasStackTraceContaining(REFUSAL);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void contextWithoutAnApplication_isRefused(boolean enabled) {
    try (var context = new AnnotationConfigApplicationContext()) {
      Map<String, Object> settings =
          Map.of("quorate.enabled", enabled, "quorate.connect", address());
      context
          .getEnvironment()
          .getPropertySources()
          .addFirst(new MapPropertySource("test", settings));
      context.register(Shop.class);

      assertThatThrownBy(context::refresh).hasStackTraceContaining(REFUSAL);
    }
  }
}
