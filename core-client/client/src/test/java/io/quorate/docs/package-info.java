/** Extracts the Java blocks from documentation pages and compiles them. */
@NullMarked
package io.quorate.docs;

import org.jspecify.annotations.NullMarked;
