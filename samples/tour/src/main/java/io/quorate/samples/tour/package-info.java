/**
 * The tour: three servers and an application of three processes do the four jobs, and membership;
 * in the middle of each act something is killed, frozen or spoilt, and at its end something is
 * checked.
 *
 * <p>Starting point: {@link io.quorate.samples.tour.Tour}, then the acts that it lists. What an
 * application looks like is in {@code io.quorate.samples.tour.app}.
 */
@NullMarked
package io.quorate.samples.tour;

import org.jspecify.annotations.NullMarked;
