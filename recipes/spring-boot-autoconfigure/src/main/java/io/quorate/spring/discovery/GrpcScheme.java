package io.quorate.spring.discovery;

import io.quorate.grpc.QuorateNameResolverProvider;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Registers the scheme {@code quorate} with gRPC, before any bean can build a channel. */
final class GrpcScheme implements BeanFactoryPostProcessor, AutoCloseable {
  private @Nullable QuorateNameResolverProvider provider;

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    provider =
        QuorateNameResolverProvider.register(
            name -> beans.getBean(Services.class).newDiscovery(name));
  }

  @Override
  public void close() {
    if (provider != null) {
      provider.close();
    }
  }
}
