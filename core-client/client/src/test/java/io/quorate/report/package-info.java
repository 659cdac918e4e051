/** Reports the duration of a module's tests. This package is part of quorate-client's test jar. */
@NullMarked
package io.quorate.report;

import org.jspecify.annotations.NullMarked;
