package io.quorate.spring;

import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a method for each item of a queue. If the method throws or its process dies, the item is
 * delivered again. With {@link Fenced}, the SQL of an item takes effect exactly once.
 *
 * <pre>{@code
 * @QueueListener(value = "/billing/queues/hooks", concurrency = 8)
 * @Fenced
 * public void record(Webhook hook) { ... }
 * }</pre>
 *
 * <p>The method returns void, and has one parameter: the value or its {@link Item}. It belongs to a
 * singleton. With {@link Fenced}, only the starter may call it. All texts can have placeholders.
 *
 * <p>The process takes items once the application is ready. At shutdown, running calls get the time
 * of {@code quorate.leader.hand-over}, and are then interrupted.
 *
 * @see WorkQueue
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface QueueListener {
  /**
   * {@return the path of the queue, or the name of a {@link WorkQueue} bean} A bean brings its own
   * codec and options, so only {@link #concurrency} can be set with it.
   */
  String value();

  /** {@return how many calls can run at the same time in this process} */
  int concurrency() default 1;

  /** {@return the attempts until an item becomes a dead letter; 0 keeps the value of the queue} */
  int maxAttempts() default 0;

  /** {@return the pause after the first failure, which then doubles; by default {@code 1s}} */
  String backoff() default "";

  /** {@return the longest pause after a failure; by default {@code 5m}} */
  String maxBackoff() default "";

  /** {@return the time after which an attempt has failed; by default there is no limit} */
  String maxHold() default "";
}
