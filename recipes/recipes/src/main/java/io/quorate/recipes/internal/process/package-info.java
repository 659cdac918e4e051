/** What this process tells the recipes about itself: its name, address, health and terms. */
@NullMarked
package io.quorate.recipes.internal.process;

import org.jspecify.annotations.NullMarked;
