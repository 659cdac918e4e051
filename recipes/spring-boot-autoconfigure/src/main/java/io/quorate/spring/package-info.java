/**
 * Quorate in a Spring Boot application, 3.5 and 4: the client, locks, leader election, events and
 * health. The subpackages add configuration and discovery.
 *
 * <p>Start with {@link io.quorate.spring.Locked} and {@link io.quorate.spring.LeaderOnly}. {@code
 * AnnotationsPostProcessor} implements both, and {@link io.quorate.spring.QuorateAutoConfiguration}
 * creates the client.
 *
 * <p>The starter reads the bytecode of a bean to refuse calls that bypass its proxy, and results
 * that end before their work. It does not follow {@code this} into fields, results, collections,
 * reflection or other classes. It finds {@code orTimeout} and {@code Mono.fromFuture} only in the
 * class of the annotated method, so do not hide them in another class.
 *
 * <p>Each subscription to a reactive method acquires the grant, and then calls the method on
 * Reactor's {@code boundedElastic} scheduler. If a pipeline ends early, the grant stays held while
 * its tasks run on Reactor's schedulers. Work on other executors must stop when it is cancelled.
 * Nested reactive calls that start in parallel wait for each other.
 *
 * <p>At shutdown, Spring waits up to 30 s for scheduled tasks. The leader's other methods then get
 * the hand-over time before they are interrupted. The process remains the leader until they have
 * ended, or until its session expires.
 */
@NullMarked
package io.quorate.spring;

import org.jspecify.annotations.NullMarked;
