@NullMarked
package io.quorate.recipes.internal.stored;

import org.jspecify.annotations.NullMarked;
