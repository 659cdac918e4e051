/**
 * Registers the application as an instance of a service, and balances its calls to other services.
 *
 * <p>{@code Services} keeps the instances in memory, and {@code ServiceCall} has the rule for
 * retries. With Spring Cloud, {@code CloudBalancer} chooses an instance, and one adapter for each
 * HTTP client makes the call.
 */
@NullMarked
package io.quorate.spring.discovery;

import org.jspecify.annotations.NullMarked;
