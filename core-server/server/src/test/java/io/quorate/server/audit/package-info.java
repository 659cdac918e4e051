/** Tests of the journal. */
@NullMarked
package io.quorate.server.audit;

import org.jspecify.annotations.NullMarked;
