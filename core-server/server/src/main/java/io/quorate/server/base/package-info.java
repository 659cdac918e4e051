/**
 * Small classes that the whole server uses: invariants, binary layouts, hashes, clocks, random
 * numbers and the copy-on-write map. They do not depend on other packages of Quorate.
 */
@NullMarked
package io.quorate.server.base;

import org.jspecify.annotations.NullMarked;
