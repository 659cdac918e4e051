/** Provides the seeds of randomized tests. This package is part of quorate-client's test jar. */
@NullMarked
package io.quorate.seeds;

import org.jspecify.annotations.NullMarked;
