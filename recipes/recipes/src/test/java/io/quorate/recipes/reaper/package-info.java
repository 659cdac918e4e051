@NullMarked
package io.quorate.recipes.reaper;

import org.jspecify.annotations.NullMarked;
