/** Where tests get their random numbers from; part of quorate-client's test jar. */
@NullMarked
package io.quorate.seeds;

import org.jspecify.annotations.NullMarked;
