/**
 * The meters of a server, with Micrometer. They observe the node ({@link
 * io.quorate.server.status.NodeObserver}), so that it does not depend on them.
 *
 * <p>Every meter has the tag {@code server}, because several servers can use one registry. {@code
 * docs/operations/metrics.md} is generated from the descriptions of the meters.
 *
 * <p>Starting points: {@link io.quorate.server.metrics.NodeMeters}, {@link
 * io.quorate.server.metrics.StorageMeters}.
 */
@NullMarked
package io.quorate.server.metrics;

import org.jspecify.annotations.NullMarked;
