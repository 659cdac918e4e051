/**
 * Registers the application as an instance of a service, and balances its calls to other services.
 *
 * <p>{@code Balancer} has the rules for picking and retrying. The other classes connect it to
 * Spring's HTTP clients and to Spring Cloud.
 */
@NullMarked
package io.quorate.spring.discovery;

import org.jspecify.annotations.NullMarked;
