package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.PriorityOrdered;

/**
 * Closes each client bean through {@link Quorate#close}, which waits for running work. Spring would
 * call {@link QuorateClient#close}, which gives all locks away at once.
 */
final class ClientCloser
    implements MergedBeanDefinitionPostProcessor,
        DestructionAwareBeanPostProcessor,
        PriorityOrdered {
  private final Set<String> clients = ConcurrentHashMap.newKeySet();

  @Override
  public void postProcessMergedBeanDefinition(
      RootBeanDefinition definition, Class<?> type, String name) {
    if (QuorateClient.class.isAssignableFrom(type)
        && !"".equals(definition.getDestroyMethodName())) {
      definition.setDestroyMethodName("");
      clients.add(name);
    }
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof QuorateClient;
  }

  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    if (clients.contains(name)) {
      Quorate.on((QuorateClient) bean).close();
    }
  }

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }
}
