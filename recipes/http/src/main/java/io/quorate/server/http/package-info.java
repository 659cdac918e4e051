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
 */
@NullMarked
package io.quorate.server.http;

import org.jspecify.annotations.NullMarked;
