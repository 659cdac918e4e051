/**
 * The znodes of a service, as the recipe and the tools read and write them. These classes can
 * change in any release.
 *
 * <h2>Znodes</h2>
 *
 * <p>A service, such as {@code /services/pay}, is a container with these children:
 *
 * <ul>
 *   <li>{@code ID} is an instance, in the mode {@code EPHEMERAL_TTL}. A persistent znode is an
 *       instance too.
 *   <li>{@code ID@worker-TOKEN} is a further process with the same id, host and port. It adopts the
 *       {@code registration} of the instance, and keeps its own token in {@code process}.
 *   <li>{@code .quorate-missing/ID} is an instance whose session has expired. The servers delete it
 *       after its time to live, when its id registers again, or when another instance has its
 *       address. A new id also replaces a missing instance, unless it would then be the only
 *       instance. An instance that leaves deletes one, if at least as many registered instances as
 *       missing ones remain.
 *   <li>{@code .quorate-overrides/ID} has an operator's {@code draining}, {@code weight}, {@code
 *       author} and {@code reason}. It applies only to the instance with the same {@code
 *       registration}.
 * </ul>
 *
 * <p>The data of an instance is JSON of at most 64 KiB, in which only {@code address} is required.
 * Curator's fields are {@code name}, {@code id}, {@code address}, {@code port}, {@code sslPort},
 * {@code uriSpec}, {@code enabled} and {@code payload}. The field {@code enabled} is false while
 * the instance is draining or {@code DOWN}.
 *
 * <p>Quorate adds {@code scheme}, {@code zone}, {@code weight}, {@code health}, {@code draining},
 * {@code attributes}, {@code client} and {@code registration}, which has 128 random bits. During a
 * warm-up, {@code warmth} is the percentage of the weight that applies. An unknown health counts as
 * {@code DEGRADED}.
 *
 * <h2>Protocol</h2>
 *
 * <p>A registration recognises its own znode by the random token, and never replaces that of a live
 * owner. If its earlier session left a znode behind, one multi replaces it, so callers see no gap.
 *
 * <ol>
 *   <li>Each caller creates a report before its first load, so a drain either finds the report or
 *       is part of that load. The report is an ephemeral attachment in the topic {@code callers},
 *       with the fields {@code name}, {@code zxid}, {@code busy} and {@code delayMillis}.
 *   <li>A draining instance writes {@code draining}, and follows the reports.
 *   <li>A caller writes its report after the load, when a drain begins, and when its last call to
 *       that instance ends.
 *   <li>A report confirms the drain if its {@code zxid} is at least that of the write, and {@code
 *       busy} lacks the Java hash code of the id.
 *   <li>After the last confirmation, the instance waits for the longest {@code delayMillis}.
 * </ol>
 *
 * <h2>Picking</h2>
 *
 * <ol>
 *   <li>A caller drops instances that are draining or {@code DOWN}. It drops missing ones unless
 *       they are the majority.
 *   <li>It drops instances that rest after a failed call. If all are resting, it picks the one with
 *       the oldest failure. A rest lasts 5 to 10 s, and doubles with each failure up to a minute.
 *   <li>It applies the other rules of docs/recipes/discovery.md, and the strategy chooses among the
 *       remaining instances.
 * </ol>
 */
@NullMarked
package io.quorate.recipes.discovery.internal;

import org.jspecify.annotations.NullMarked;
