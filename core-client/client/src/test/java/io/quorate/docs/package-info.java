/** For tests of pages: takes the Java blocks out of a page and compiles them. */
@NullMarked
package io.quorate.docs;

import org.jspecify.annotations.NullMarked;
