@NullMarked
package io.quorate.recipes.barrier;

import org.jspecify.annotations.NullMarked;
