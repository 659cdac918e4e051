package io.quorate.spring.config;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Calls methods that we cannot link against. */
final class Methods {
  private Methods() {}

  /** Calls the method with this name and this number of parameters. */
  static @Nullable Object call(Object target, String name, Object... arguments) {
    Method method =
        ReflectionUtils.getUniqueDeclaredMethods(
            target.getClass(),
            it -> it.getName().equals(name) && it.getParameterCount() == arguments.length)[0];
    ReflectionUtils.makeAccessible(method);
    return ReflectionUtils.invokeMethod(method, target, arguments);
  }
}
