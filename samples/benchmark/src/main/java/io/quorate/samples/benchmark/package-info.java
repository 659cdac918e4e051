/**
 * Quorate beside its rivals, in one run: {@code samples/bin/dev benchmark}.
 *
 * <p>{@link io.quorate.samples.benchmark.BenchmarkMain} runs the {@linkplain
 * io.quorate.samples.benchmark.Side sides} in turn. Each side has its own client process, whose
 * class path excludes the other sides.
 */
@NullMarked
package io.quorate.samples.benchmark;

import org.jspecify.annotations.NullMarked;
