package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.spring.config.ConfigImportAutoConfiguration;
import io.quorate.spring.discovery.DiscoveryAutoConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;

/** Starts applications with Quorate's auto-configuration, and closes them after each test. */
public final class Applications implements AfterEachCallback {
  public static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final List<ConfigurableApplicationContext> started = new ArrayList<>();

  /** Starts much faster than all of Spring Boot's auto-configuration. */
  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({
    PropertyPlaceholderAutoConfiguration.class,
    QuorateAutoConfiguration.class,
    AnnotationsAutoConfiguration.class,
    ConfigImportAutoConfiguration.class,
    DiscoveryAutoConfiguration.class
  })
  static class Starter {
    @Bean
    Events events() {
      return new Events();
    }
  }

  /** Collects the events of Quorate. */
  public static class Events {
    private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();

    @EventListener
    void hear(Record event) {
      heard.add(event);
    }

    /** Waits for the next event of a type, and drops those before it. */
    public <T> T next(Class<T> type) throws InterruptedException {
      while (true) {
        Object event = heard.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(event).as("an event " + type.getSimpleName()).isNotNull();
        if (type.isInstance(event)) {
          return type.cast(event);
        }
      }
    }
  }

  /**
   * @param parts classes of beans, and properties as {@code name=value}
   */
  public ConfigurableApplicationContext start(EmbeddedEnsemble ensemble, Object... parts) {
    SpringApplicationBuilder builder =
        new SpringApplicationBuilder(Starter.class)
            .properties(
                "quorate.connect=" + ensemble.connectString(), "quorate.session-timeout=30s");
    List<String> arguments = new ArrayList<>();
    for (Object part : parts) {
      if (part instanceof Class<?> bean) {
        builder.sources(bean);
      } else {
        arguments.add("--" + part);
      }
    }
    ConfigurableApplicationContext application = builder.run(arguments.toArray(String[]::new));
    started.add(application);
    return application;
  }

  /** Returns the messages of the exception that fails the start. */
  public String refusal(EmbeddedEnsemble ensemble, Object... parts) {
    Object[] quiet = Stream.concat(Stream.of(parts), Stream.of("logging.level.root=OFF")).toArray();
    return messages(catchThrowable(() -> start(ensemble, quiet)));
  }

  static String messages(Throwable failure) {
    assertThat(failure).as("the failure of the start").isNotNull();
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .map(Throwable::getMessage)
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    started.forEach(ConfigurableApplicationContext::close);
    started.clear();
  }
}
