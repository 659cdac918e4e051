/** The parts of the client that only recipes and tools use. They can change in any release. */
@NullMarked
package io.quorate.client.internal;

import org.jspecify.annotations.NullMarked;
