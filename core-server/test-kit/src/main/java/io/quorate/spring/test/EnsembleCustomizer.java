package io.quorate.spring.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Implements {@link EmbeddedQuorate}. Equal annotations let Spring share a context. */
record EnsembleCustomizer(EmbeddedQuorate wanted) implements ContextCustomizer {
  /** The name of the property that has the ensemble, and of its property source. */
  private static final String NAME = "embedded-quorate";

  /** Finds the annotation, also on a superclass or an enclosing class. */
  static final class Factory implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
        Class<?> test, List<ContextConfigurationAttributes> attributes) {
      EmbeddedQuorate wanted =
          TestContextAnnotationUtils.findMergedAnnotation(test, EmbeddedQuorate.class);
      if (TestContextAnnotationUtils.hasAnnotation(test, QuorateEnsemble.class)) {
        throw new IllegalStateException(
            "@QuorateEnsemble does not connect the application of %s. Use @EmbeddedQuorate instead."
                .formatted(test.getName()));
      }
      return wanted == null ? null : new EnsembleCustomizer(wanted);
    }
  }

  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    ConfigurableEnvironment environment = context.getEnvironment();
    EmbeddedEnsemble early = environment.getProperty(NAME, EmbeddedEnsemble.class);
    EmbeddedEnsemble ensemble = early != null ? early : start(environment, environment);
    // Spring destroys the first bean last, so the application can still end its session.
    DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
    beans.registerSingleton("quorateEnsemble", ensemble);
    beans.registerDisposableBean("quorateEnsemble", ensemble::close);
  }

  EmbeddedEnsemble start(ConfigurableEnvironment environment, Environment complete) {
    EmbeddedEnsemble ensemble =
        EmbeddedEnsemble.builder().servers(wanted.servers()).tls(wanted.tls()).start();
    String tls = wanted.tls() ? ensemble.certificate("CN=test").toString() : "";
    Map<String, Object> settings =
        new HashMap<>(DevelopmentServer.settingsFor(ensemble.connectString(), tls));
    settings.put(NAME, ensemble);
    environment.getPropertySources().addFirst(new MapPropertySource(NAME, settings));

    String namespace = complete.getProperty("quorate.namespace", ZnodePath.ROOT);
    try (QuorateClient client =
        ensemble.client(ensemble.clientBuilder("test").namespace(namespace))) {
      for (String znode : wanted.znodes()) {
        create(client, znode);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("The thread was interrupted while it created the znodes.", e);
    }
    return ensemble;
  }

  private static void create(QuorateClient client, String znode) throws InterruptedException {
    String[] parts = znode.split("=", 2);
    if (parts.length < 2 || !ZnodePath.isValid(parts[0])) {
      throw new IllegalArgumentException(
          "Expected a znode such as /config/shop/limits.max=5, found '%s'.".formatted(znode));
    }
    String path = parts[0];
    for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
      if (client.exists(path.substring(0, end)).isEmpty()) {
        client.create(path.substring(0, end), null);
      }
    }
    client.create(path, parts[1].getBytes(UTF_8));
  }
}
