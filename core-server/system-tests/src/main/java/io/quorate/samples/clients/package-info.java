/**
 * Clients that know nothing of Quorate, unmodified, at its servers: kazoo, the C client, Curator;
 * alone and beside our own recipes.
 */
@NullMarked
package io.quorate.samples.clients;

import org.jspecify.annotations.NullMarked;
