@NullMarked
package io.quorate.recipes.lock.internal;

import org.jspecify.annotations.NullMarked;
