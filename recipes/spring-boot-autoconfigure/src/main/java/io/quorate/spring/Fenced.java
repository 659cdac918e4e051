package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@link Locked}, {@link LeaderOnly}, {@link ScheduledJob} or {@link QueueListener} method
 * in a database transaction that cannot overlap with a transaction of the next holder of its grant.
 *
 * <pre>{@code
 * @Locked("/locks/invoice-#{#invoice}")
 * @Fenced
 * public void charge(String invoice) { ... }
 * }</pre>
 *
 * <p>A call of a paused process may still commit, but only before the next holder's method runs.
 * Otherwise it throws an exception and is rolled back.
 *
 * <p>The transaction of a job also records its period, and that of a listener its item. A repeated
 * attempt then skips the method. Every exception rolls such a transaction back.
 *
 * <p>A call waits for the transaction of an earlier holder until the timeout of its {@link Locked}
 * ends, but at least one second. Without a lock, it waits 5 s longer than the {@link #idleTimeout}.
 * Then it throws {@code WaitTimeoutException}.
 *
 * <p>If the method also has {@code @Transactional}, its transaction manager, isolation level,
 * timeout and rollback rules apply. Otherwise every exception rolls the transaction back. The
 * propagation is {@code REQUIRED} or {@code REQUIRES_NEW}. A call that returns has committed,
 * unless it has {@linkplain Locked#joinTransaction joined} its caller's transaction. If the method
 * ignores an error that has ended the transaction, the call throws. SQL errors arrive as {@code
 * DataAccessException}.
 *
 * @see io.quorate.recipes.jdbc.FencedTransactions
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Fenced {
  /**
   * {@return how long the transaction may be idle between two statements, for example {@code 5m}}
   * The database then rolls it back, so that a paused process cannot block the next lock holder.
   * SQLite and H2 have no such limit.
   */
  String idleTimeout() default "30s";
}
