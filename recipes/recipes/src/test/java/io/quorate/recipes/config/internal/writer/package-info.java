@NullMarked
package io.quorate.recipes.config.internal.writer;

import org.jspecify.annotations.NullMarked;
