package io.quorate.spring.config;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** The routes of the gateway for servlets. Its bean with the routes has the scope of a refresh. */
record ServletRoutes(ConfigurableListableBeanFactory beans) implements GatewayRoutes {
  static final String HOLDER = "scopedTarget.gatewayRouterFunctionHolder";

  @Override
  public boolean follows(String key) {
    return key.startsWith(PREFIX + ".server.webmvc.routes") && !holder().isSingleton();
  }

  private RootBeanDefinition holder() {
    return (RootBeanDefinition) beans.getMergedBeanDefinition(HOLDER);
  }

  /**
   * Only the bean's own factory method builds routes, so a copy of the bean gets the new values.
   */
  @Override
  public void check(ConfigurableEnvironment environment) {
    DefaultListableBeanFactory scratch = new DefaultListableBeanFactory(beans);
    scratch.setBeanClassLoader(beans.getBeanClassLoader());
    scratch.setConversionService(beans.getConversionService());
    scratch.registerResolvableDependency(BeanFactory.class, beans);
    scratch.registerSingleton(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, environment);
    for (String name : List.of(Objects.requireNonNull(holder().getFactoryBeanName()), HOLDER)) {
      RootBeanDefinition copy =
          ((RootBeanDefinition) beans.getMergedBeanDefinition(name)).cloneBeanDefinition();
      copy.setScope(BeanDefinition.SCOPE_SINGLETON);
      scratch.registerBeanDefinition(name, copy);
    }
    try {
      var unused = scratch.getBean(HOLDER);
    } catch (BeansException e) {
      throw GatewayRoutes.invalid("", e);
    }
  }

  @Override
  public CompletableFuture<?> during(Runnable refresh) {
    refresh.run();
    return CompletableFuture.completedFuture(beans.getBean(HOLDER));
  }
}
