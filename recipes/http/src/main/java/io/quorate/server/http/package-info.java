/**
 * The HTTP API, which every server serves on its client port. {@code openapi.json} describes it,
 * and ADR 0036 has the reasons for its design.
 *
 * <p>The API is a client of its own server. It sends every operation through the node with the
 * identities of the user, so permissions, quotas, limits and the audit log need no code here. One
 * event loop runs all connections and these clients. Classes are confined to it unless they say
 * otherwise, and nothing on it may block. Work for a client goes through {@link
 * io.quorate.server.http.FairScheduler}, never directly to the loop.
 *
 * <p>Starting points: {@link io.quorate.server.http.HttpApi}, {@link io.quorate.server.http.Leases}
 * and {@link io.quorate.server.http.AcquireCall}.
 *
 * <h2>Leases</h2>
 *
 * <p>Each lease is a session. The other requests from one identity and address share one more
 * session, which ends after an idle minute. A request renews its lease when it arrives, and not
 * while it waits. If a request with a lease cannot begin within 5 s, the server refuses it, unless
 * it ends the lease.
 *
 * <p>A repeated {@code acquire} computes its remaining wait from the creation time of its znode. A
 * wrong wall clock can therefore shorten or extend a wait, but not a safe time.
 *
 * <h2>Readers and rollouts</h2>
 *
 * <p>The server runs the Java recipe for each reader and each rollout, in a session of its own. It
 * passes each check to the HTTP client, so a dead client passes no stage. If the server stops, its
 * rollouts end, and so does each stage that has chosen one of its readers. The server closes the
 * connection after the error {@code other-server}, so that a load balancer can choose again.
 *
 * <h2>Consumers</h2>
 *
 * <p>The consumer of a queue is such a recipe too, because it needs watches and writes of its own,
 * which a lease cannot have. See {@link io.quorate.server.http.RemoteConsumer}.
 *
 * <h2>Floods</h2>
 *
 * <p>The users take turns on the event loop. A user is an address together with its login or
 * certificate. This protection has three limits:
 *
 * <ul>
 *   <li>Clients without a login behind one load balancer are one user.
 *   <li>The user is known only after decoding, so connections with the same address and the same
 *       last user share the turns for decoding.
 *   <li>The JSON of one large request or answer is processed in one step.
 * </ul>
 */
@NullMarked
package io.quorate.server.http;

import org.jspecify.annotations.NullMarked;
