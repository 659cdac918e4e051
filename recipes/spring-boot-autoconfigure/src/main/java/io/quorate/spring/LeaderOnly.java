package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method only while this process leads, for example one with {@code @Scheduled}. It needs
 * the property {@code quorate.leader.path}.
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
public @interface LeaderOnly {}
