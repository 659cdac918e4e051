@NullMarked
package io.quorate.recipes.group;

import org.jspecify.annotations.NullMarked;
