package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method only while this process leads, for example one that polls with
 * {@code @Scheduled(fixedDelay)}. It needs the property {@code quorate.leader.path}, or a {@link
 * Leadership} bean. For a cron expression, use {@link ScheduledJob}.
 *
 * <p>In other processes the call is skipped. It returns null, an empty {@code Optional}, a future
 * of null, or an empty {@code Mono} or {@code Flux}.
 *
 * <p>When the term ends, a running method is interrupted, and a {@code Mono} or {@code Flux} is
 * cancelled. The other rules are those of {@link Locked}.
 *
 * @see Fenced
 * @see CurrentGrant
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface LeaderOnly {
  /** {@return the name of a {@link Leadership} bean; by default the only or the primary one} */
  String value() default "";

  /**
   * {@return whether a {@link Fenced} method may join its caller's transaction} See {@link
   * Locked#joinTransaction}.
   */
  boolean joinTransaction() default false;
}
