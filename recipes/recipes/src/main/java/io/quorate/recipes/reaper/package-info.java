/** Deletes parents that other clients left empty. */
@NullMarked
package io.quorate.recipes.reaper;

import org.jspecify.annotations.NullMarked;
