package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method under a lock, so that only one call runs at a time in all processes.
 *
 * <pre>{@code
 * @Locked("/locks/invoice-#{#invoice}")
 * public void charge(String invoice) { ... }
 * }</pre>
 *
 * <p>The lock is held until the work ends: until the method returns, its {@code CompletableFuture}
 * completes, or its {@code Mono} or {@code Flux} terminates. A nested call with the same path
 * shares the lock.
 *
 * <p>The method sees what the previous holder has committed. So a call from an open transaction
 * throws {@code IllegalTransactionStateException} before it waits, unless the method begins its own
 * transaction with {@code REQUIRES_NEW}. With {@code spring.jpa.open-in-view}, the method gets a
 * persistence context of its own, and refuses its caller's entities as arguments.
 *
 * <p>If the lock is lost, the method is interrupted and the call throws {@code GrantLostException}.
 * A paused process notices the loss too late, so protect database writes with {@link Fenced}.
 *
 * <p>The application does not start if the lock could not cover a method, for example a final one.
 *
 * @see CurrentGrant
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Locked {
  /**
   * {@return the path of the lock} <code>${name}</code> is a property, which is read once at the
   * start. <code>#{...}</code> is a SpEL expression, in which {@code #name} is a parameter of the
   * method. A segment of the path can have one expression, and is then a key as in {@link
   * io.quorate.Quorate#lock(String, Object)}.
   */
  String value();

  /**
   * {@return how long a call waits for the lock, for example {@code 500ms} or {@code 1m}} Then it
   * throws {@code WaitTimeoutException}, or is skipped. The default is 5 s, and zero with {@link
   * #skip}.
   */
  String timeout() default "";

  /**
   * {@return whether a call is skipped if it does not get the lock} A skipped call returns null, an
   * empty {@code Optional}, a future of null, or an empty {@code Mono} or {@code Flux}.
   */
  boolean skip() default false;

  /**
   * {@return how long the lock is held at least, from its acquisition, for example {@code 30s}} The
   * call itself returns earlier. This keeps a short scheduled job from running again in a process
   * whose clock is late. This time also outlasts the end of the process.
   */
  String holdAtLeast() default "0s";

  /**
   * {@return whether the process keeps the lock after the call, until another process asks for it}
   * The next call then usually waits for no server. See {@link
   * io.quorate.recipes.lock.DistributedLock#cached}.
   */
  boolean cached() default false;

  /**
   * {@return whether the method may join a transaction that began before the lock was requested}
   * The lock is then held until that transaction ends, and a waiter keeps its connection. Entities
   * and snapshots from before the call are outdated, so read with {@code SELECT ... FOR UPDATE}.
   * With JPA, use {@code refresh(entity, PESSIMISTIC_WRITE)}, because a query does not reload an
   * entity.
   */
  boolean joinTransaction() default false;
}
