/** Pages whose code needs the libraries of others to compile. */
@NullMarked
package io.quorate.samples.docs;

import org.jspecify.annotations.NullMarked;
