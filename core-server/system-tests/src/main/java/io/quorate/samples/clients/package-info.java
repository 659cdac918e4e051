/**
 * Tests unmodified kazoo, C and Curator clients against Quorate's servers, alone and together with
 * our own recipes.
 */
@NullMarked
package io.quorate.samples.clients;

import org.jspecify.annotations.NullMarked;
