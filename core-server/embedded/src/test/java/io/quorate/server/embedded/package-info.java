/**
 * Tests of the embedded ensemble, and tests that use it to check whole servers: real sockets, files
 * and clients.
 *
 * <p>Start with {@link io.quorate.server.embedded.ServerFixture} for tests that damage files or ask
 * how a server was synchronized, and with {@code @QuorateEnsemble} for all others.
 */
@NullMarked
package io.quorate.server.embedded;

import org.jspecify.annotations.NullMarked;
