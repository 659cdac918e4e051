@NullMarked
package io.quorate.recipes.internal;

import org.jspecify.annotations.NullMarked;
