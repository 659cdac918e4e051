/** The one place where saved files and documents become text. Not API. */
@NullMarked
package io.quorate.text;

import org.jspecify.annotations.NullMarked;
