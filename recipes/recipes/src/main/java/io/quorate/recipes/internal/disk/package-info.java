/** The files from which a process starts when no server answers. Not part of the API. */
@NullMarked
package io.quorate.recipes.internal.disk;

import org.jspecify.annotations.NullMarked;
