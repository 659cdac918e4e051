@NullMarked
package io.quorate.recipes.jdbc;

import org.jspecify.annotations.NullMarked;
