/** Tests of the programs in {@code samples/languages} and of their page. */
@NullMarked
package io.quorate.samples.languages;

import org.jspecify.annotations.NullMarked;
