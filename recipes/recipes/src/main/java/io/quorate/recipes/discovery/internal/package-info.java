/**
 * The znodes of a service, as the recipe and the tools read and write them. These classes can
 * change in any release.
 */
@NullMarked
package io.quorate.recipes.discovery.internal;

import org.jspecify.annotations.NullMarked;
