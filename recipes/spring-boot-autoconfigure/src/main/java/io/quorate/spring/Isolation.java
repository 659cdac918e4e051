package io.quorate.spring;

import org.jspecify.annotations.Nullable;

/** Separates the data of a method that has its lock from the older data of its caller. */
interface Isolation {
  /** The attribute of a call with a {@link Runnable} that throws if the call must not commit. */
  String CHECK = Isolation.class.getName() + ".check";

  Isolation NONE = Body::run;

  /** The rest of a call. */
  interface Body {
    @Nullable Object run() throws Throwable;
  }

  /** Returns the result for the caller. */
  @Nullable Object run(Body body) throws Throwable;
}
