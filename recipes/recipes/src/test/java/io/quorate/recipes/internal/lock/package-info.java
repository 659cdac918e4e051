@NullMarked
package io.quorate.recipes.internal.lock;

import org.jspecify.annotations.NullMarked;
