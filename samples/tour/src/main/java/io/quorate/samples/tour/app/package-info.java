/**
 * The application of the tour: three processes that do a job together in each act, and look as an
 * application of yours would.
 *
 * <p>Starting point: {@link io.quorate.samples.tour.app.Part} and the classes that implement it,
 * one for each act. {@link io.quorate.samples.tour.app.Mistake} lists what they can be made to do
 * wrong.
 */
@NullMarked
package io.quorate.samples.tour.app;

import org.jspecify.annotations.NullMarked;
