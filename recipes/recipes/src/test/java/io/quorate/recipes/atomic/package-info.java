@NullMarked
package io.quorate.recipes.atomic;

import org.jspecify.annotations.NullMarked;
