/**
 * Reports, by which each process tells how far it has followed a subject, such as a service.
 *
 * <p>A report is an ephemeral attachment, so the other readers of the subject get no event for it.
 * A process works without its report. This package is not part of the API.
 */
@NullMarked
package io.quorate.recipes.internal.report;

import org.jspecify.annotations.NullMarked;
