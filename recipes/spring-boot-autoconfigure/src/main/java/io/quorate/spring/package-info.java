/**
 * Quorate in a Spring Boot application, 3.5 and 4: the client, locks, leader election, events and
 * health. The subpackages add configuration and discovery.
 *
 * <p>Start with {@link io.quorate.spring.Locked} and {@link io.quorate.spring.LeaderOnly}. {@code
 * AnnotationsPostProcessor} implements both, and {@link io.quorate.spring.QuorateAutoConfiguration}
 * creates the client.
 */
@NullMarked
package io.quorate.spring;

import org.jspecify.annotations.NullMarked;
