@NullMarked
package io.quorate.recipes.job.internal;

import org.jspecify.annotations.NullMarked;
