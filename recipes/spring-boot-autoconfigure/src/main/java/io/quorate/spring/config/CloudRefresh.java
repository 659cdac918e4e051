package io.quorate.spring.config;

import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Spring Cloud's refresh for one change. It differs from {@code /actuator/refresh} only in that we
 * change the environment, with values that have passed the check.
 */
final class CloudRefresh extends ContextRefresher {
  private final Runnable change;
  private boolean hasChanged;

  private CloudRefresh(ConfigurableApplicationContext context, Runnable change) {
    super(
        context,
        context.getBean(RefreshScope.class),
        new RefreshAutoConfiguration.RefreshProperties());
    this.change = change;
  }

  /** Makes a change of the environment, even if the refresh fails before that step. */
  static void run(ConfigurableApplicationContext context, Runnable change) {
    CloudRefresh refresh = new CloudRefresh(context, change);
    try {
      refresh.refresh();
    } finally {
      refresh.updateEnvironment();
    }
  }

  @Override
  protected void updateEnvironment() {
    if (!hasChanged) {
      hasChanged = true;
      change.run();
    }
  }
}
