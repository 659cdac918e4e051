/** Tests of the JSON output. */
@NullMarked
package io.quorate.server.json;

import org.jspecify.annotations.NullMarked;
