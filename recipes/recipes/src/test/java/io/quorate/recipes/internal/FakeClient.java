package io.quorate.recipes.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.internal.ClientSpi;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import net.bytebuddy.implementation.InvocationHandlerAdapter;
import net.bytebuddy.matcher.ElementMatchers;

/** Creates clients whose answers come from the test. */
public final class FakeClient {
  private FakeClient() {}

  /** Returns a client that passes the call of each abstract method to {@code answers}. */
  public static QuorateClient of(InvocationHandler answers) {
    try {
      // In the package of the client, because one of its abstract methods is not public.
      return new ByteBuddy()
          .subclass(QuorateClient.class)
          .name(QuorateClient.class.getName() + "$Fake" + System.identityHashCode(answers))
          .method(ElementMatchers.isAbstract())
          .intercept(InvocationHandlerAdapter.of(answers))
          .make()
          .load(
              QuorateClient.class.getClassLoader(),
              ClassLoadingStrategy.UsingLookup.of(
                  MethodHandles.privateLookupIn(QuorateClient.class, MethodHandles.lookup())))
          .getLoaded()
          .getDeclaredConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns an SPI that passes each call to {@code answers}. */
  public static ClientSpi spi(InvocationHandler answers) {
    return (ClientSpi)
        Proxy.newProxyInstance(
            ClientSpi.class.getClassLoader(), new Class<?>[] {ClientSpi.class}, answers);
  }

  /** Passes a call on to another client, or to its SPI. */
  public static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      method.setAccessible(true);
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
