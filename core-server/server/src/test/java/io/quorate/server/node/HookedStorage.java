package io.quorate.server.node;

import io.quorate.server.storage.Storage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Storage that does something of the test's before each operation: waits, fails, counts. */
final class HookedStorage {
  /** Runs on whichever thread calls storage; what it throws, storage throws. */
  interface Hook {
    void before(String operation);
  }

  private HookedStorage() {}

  static Storage over(Storage storage, Hook hook) {
    return (Storage)
        Proxy.newProxyInstance(
            HookedStorage.class.getClassLoader(),
            new Class<?>[] {Storage.class},
            (proxy, method, arguments) -> call(storage, hook, method, arguments));
  }

  private static Object call(Storage storage, Hook hook, Method method, Object[] arguments)
      throws Throwable {
    hook.before(method.getName());
    try {
      return method.invoke(storage, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
