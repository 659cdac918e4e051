/**
 * Quorate beside ZooKeeper and Curator, in one run: {@code samples/bin/dev benchmark}.
 *
 * <p>Among the tests because ZooKeeper and Curator are allowed only there. {@link
 * io.quorate.samples.benchmark.BenchmarkMain} lets the {@linkplain
 * io.quorate.samples.benchmark.Side sides} work in turn. Each has a process for its clients, with a
 * class path without the other sides.
 */
@NullMarked
package io.quorate.samples.benchmark;

import org.jspecify.annotations.NullMarked;
