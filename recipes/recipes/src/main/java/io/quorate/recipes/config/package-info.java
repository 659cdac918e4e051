/**
 * Central configuration: a typed value in one znode, or several texts that change together.
 *
 * <ul>
 *   <li><b>Guarantee:</b> values are seen in the order in which they were written, and the last one
 *       is always seen. An update is computed from the value that it replaces.
 *   <li><b>Disconnect:</b> the last valid value stays, and {@code age()} grows.
 *   <li><b>Session expiry:</b> the value is read again in the next session.
 *   <li><b>Cost:</b> a change costs each reader one event and one read. An update costs a read and
 *       a write.
 * </ul>
 *
 * <p>Starting points: {@link io.quorate.recipes.config.Config}, {@link
 * io.quorate.recipes.config.ConfigTree}.
 */
@NullMarked
package io.quorate.recipes.config;

import org.jspecify.annotations.NullMarked;
