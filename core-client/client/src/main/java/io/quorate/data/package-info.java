/**
 * The immutable values in the API of the client: ACLs, modes of creation, stats and error codes.
 */
@NullMarked
package io.quorate.data;

import org.jspecify.annotations.NullMarked;
