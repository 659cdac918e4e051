/**
 * Runs a Spring Boot test against real servers. See {@link io.quorate.spring.test.EmbeddedQuorate}.
 */
@NullMarked
package io.quorate.spring.test;

import org.jspecify.annotations.NullMarked;
