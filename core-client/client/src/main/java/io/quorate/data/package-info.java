/** The immutable values in the API of the client: ACLs, identities, modes of creation and stats. */
@NullMarked
package io.quorate.data;

import org.jspecify.annotations.NullMarked;
