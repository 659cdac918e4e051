package io.quorate.spring.test;

import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * Runs a server inside an application that has {@code quorate.connect=embedded}.
 *
 * <p>That setting is known only after Spring Boot has read the local files, but the configuration
 * import needs the server before the loading ends. So the import calls this class through a
 * property. An application without an import gets its server before its first bean.
 */
final class DevelopmentServer implements ApplicationListener<SpringApplicationEvent>, Ordered {
  private static final Logger LOG = LoggerFactory.getLogger(DevelopmentServer.class);
  private static final String WANTED = "embedded";

  /** The name of the property that the import calls, and of its property source. */
  private static final String START = "embedded-quorate-start";

  private final Map<String, Object> settings = new ConcurrentHashMap<>();
  private @Nullable EmbeddedEnsemble ensemble;
  private @Nullable FolderSync folder;

  /** Returns the properties that connect an application to an embedded server without a login. */
  static Map<String, Object> settingsFor(String connect, String tls) {
    return Map.of(
        "quorate.connect", connect,
        "quorate.tls", tls,
        "quorate.token-file", "",
        "quorate.credentials.password", "",
        "quorate.local-copy", "",
        "quorate.registration.drain-time", "0s");
  }

  /** Comes before {@link EarlyStart}, whose settings then override ours. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE + 7;
  }

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
      MutablePropertySources sources = prepared.getEnvironment().getPropertySources();
      // Spring Cloud's bootstrap context has no client, and a child context shares its parent's.
      if (!sources.contains("bootstrap") && !sources.contains(START)) {
        settings.put(START, (Consumer<Binder>) this::startIfWanted);
        sources.addFirst(new MapPropertySource(START, settings));
      }
    } else if (event instanceof ApplicationContextInitializedEvent initialized
        && settings.remove(START) != null) {
      attach(initialized.getApplicationContext());
    } else if (event instanceof ApplicationFailedEvent) {
      close();
    }
  }

  private void attach(ConfigurableApplicationContext context) {
    startIfWanted(Binder.get(context.getEnvironment()));
    if (ensemble == null) {
      context.getEnvironment().getPropertySources().remove(START);
      return;
    }
    LOG.warn(
        "Quorate runs inside this process, for development only. Its locks exclude no other"
            + " process, unless that connects to {}. Its data ends with this process.",
        settings.get("quorate.connect"));
    // Spring destroys the first bean last, so the application can still end its session.
    DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
    beans.registerSingleton("quorateEnsemble", ensemble);
    beans.registerDisposableBean("quorateEnsemble", this::close);
  }

  private void startIfWanted(Binder local) {
    String connect =
        String.join(",", local.bind("quorate.connect", String[].class).orElse(new String[0]));
    if (ensemble != null
        || !connect.matches(WANTED + "(/.*)?")
        || !local.bind("quorate.enabled", Boolean.class).orElse(true)) {
      return;
    }
    ensemble = EmbeddedEnsemble.start(1);
    String servers = ensemble.connectString() + connect.substring(WANTED.length());
    settings.putAll(settingsFor(servers, ""));
    String files = local.bind("quorate.config.embedded-folder", String.class).orElse("");
    if (!files.isEmpty()) {
      String namespace = local.bind("quorate.namespace", String.class).orElse("/");
      folder =
          FolderSync.start(Path.of(files), QuorateClient.builder(servers).namespace(namespace));
    }
  }

  private void close() {
    if (folder != null) {
      folder.close();
    }
    if (ensemble != null) {
      ensemble.close();
    }
  }
}
