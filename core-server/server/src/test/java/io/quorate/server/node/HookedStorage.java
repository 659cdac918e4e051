package io.quorate.server.node;

import io.quorate.server.storage.Storage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Storage that runs a test's hook before each operation, for example to wait, fail or count. */
final class HookedStorage {
  /** Runs on the thread that calls the storage. The storage passes its exceptions on. */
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
