/**
 * Registers the application as an instance of a service, and balances its calls to other services.
 *
 * <p>{@code Services} keeps the instances in memory, and {@code ServiceCall} has the rule for
 * retries. With Spring Cloud, {@code CloudBalancer} chooses an instance, and one adapter for each
 * HTTP client makes the call.
 *
 * <ul>
 *   <li>A caller avoids an instance for a while after a failed connection, a timeout, or three
 *       answers of 502, 503 or 504 in a row. It cannot see Reactor's {@code timeout} operator.
 *   <li>Spring Retry and the gateway's {@code Retry} filter add their attempts to ours. {@code
 *       spring.cloud.loadbalancer.retry.enabled=false} turns ours off for Spring Cloud's clients.
 *   <li>A WebSocket through the gateway, and an instance from {@code LoadBalancerClient.choose},
 *       count as a call of 2 s without retries.
 *   <li>A WAR needs {@code quorate.registration.port}.
 *   <li>Tomcat stops accepting calls before it stops a WAR, so drain such an instance first.
 *   <li>If the application also has Spring Cloud Zookeeper, only that library registers it.
 * </ul>
 *
 * <h2>Spring Cloud's contract</h2>
 *
 * <p>Like the starters of Eureka and Consul, this one provides {@code DiscoveryClient}, {@code
 * ReactiveDiscoveryClient}, {@code ServiceRegistry}, {@code Registration} and their events. It
 * honors Spring Cloud's properties that turn discovery or the registration off, but {@code
 * quorate.registration.enabled} takes precedence. It differs in these points:
 *
 * <ul>
 *   <li>A {@code HeartbeatEvent} comes only after a change, and health indicators are never down.
 *   <li>At {@code /actuator/serviceregistry}, {@code OUT_OF_SERVICE} drains and waits. {@code UP}
 *       undoes that, but not an operator's drain.
 *   <li>For an initial status, call {@code ServiceRegistry.setStatus} in a listener of {@code
 *       InstancePreRegisteredEvent}.
 *   <li>A change of {@code quorate.registration.*} needs a restart.
 *   <li>There are no regions, no second service for the management port, and no discovery of the
 *       Config Server.
 * </ul>
 */
@NullMarked
package io.quorate.spring.discovery;

import org.jspecify.annotations.NullMarked;
