package io.quorate.spring;

import java.util.List;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.DelegatingTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Lets a {@link Fenced} method with {@code REQUIRES_NEW} join the new transaction of its {@link
 * FencedCall}. Spring's advice would begin a second one, outside the fence. Needs {@code
 * spring-tx}.
 */
final class OneNewTransaction {
  private OneNewTransaction() {}

  /**
   * Changes the transaction advice of a bean for one method.
   *
   * @throws IllegalStateException if the method needs this, and the advice is out of reach
   */
  static void arrange(Object bean, AdvisedMethod method, BeanFactory beans) {
    TransactionAttribute declared = FreshReads.declaredBy(method);
    if (declared == null || !FencedCall.isNew(declared)) {
      return;
    }
    List<Advisor> advisors = transactionAdvisors(bean);
    if (advisors.isEmpty()
        || !transactionAdvisors(AopProxyUtils.getSingletonTarget(bean)).isEmpty()) {
      throw method.refusal(
          "With REQUIRES_NEW, it needs one transaction proxy. Use @EnableTransactionManagement in"
              + " proxy mode.",
          null);
    }
    for (Advisor advisor : advisors) {
      TransactionInterceptor original = (TransactionInterceptor) advisor.getAdvice();
      Joining joining = new Joining(original, method);
      joining.setTransactionManager(original.getTransactionManager());
      joining.setBeanFactory(beans);
      joining.setTransactionAttributeSource((called, type) -> joined(declared));
      ((Advised) bean)
          .replaceAdvisor(
              advisor,
              new DefaultPointcutAdvisor(((PointcutAdvisor) advisor).getPointcut(), joining));
    }
  }

  private static List<Advisor> transactionAdvisors(@Nullable Object bean) {
    return bean instanceof Advised proxy
        ? Stream.of(proxy.getAdvisors())
            .filter(it -> it instanceof PointcutAdvisor)
            .filter(it -> it.getAdvice() instanceof TransactionInterceptor)
            .toList()
        : List.of();
  }

  private static TransactionAttribute joined(TransactionAttribute declared) {
    return new DelegatingTransactionAttribute(declared) {
      @Override
      public int getPropagationBehavior() {
        return TransactionDefinition.PROPAGATION_MANDATORY;
      }
    };
  }

  /** Passes the calls of all other methods to the original advice. */
  private static final class Joining extends TransactionInterceptor {
    private final MethodInterceptor original;
    private final AdvisedMethod method;

    Joining(MethodInterceptor original, AdvisedMethod method) {
      this.original = original;
      this.method = method;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
      boolean isOurs =
          AopUtils.getMostSpecificMethod(call.getMethod(), method.beanType())
              .equals(method.method());
      return isOurs ? super.invoke(call) : original.invoke(call);
    }
  }
}
