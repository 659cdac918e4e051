package io.quorate.spring.internal;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Finds beans of libraries that the application may lack. For the starter's own use. */
public final class OptionalBeans {
  private OptionalBeans() {}

  /**
   * {@return whether there is a bean of a class} It creates no bean.
   *
   * @param beans the beans of the application
   * @param className the name of a public class
   */
  public static boolean exists(ListableBeanFactory beans, String className) {
    return ClassUtils.isPresent(className, null)
        && BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                    beans, ClassUtils.resolveClassName(className, null), true, false)
                .length
            > 0;
  }
}
