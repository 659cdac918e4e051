/**
 * Checks that a program which follows the user pages of the older build works with this build. Each
 * check collects what is broken, and {@code breaks.txt} must list exactly that.
 */
@NullMarked
package io.quorate.samples.compatibility;

import org.jspecify.annotations.NullMarked;
