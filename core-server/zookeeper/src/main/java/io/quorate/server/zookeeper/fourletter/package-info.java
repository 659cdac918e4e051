/**
 * ZooKeeper's four-letter words, such as {@code ruok}: commands that return text.
 *
 * <p>Long answers are written in pages, so that the node can do other work in between. Starting
 * point: {@link io.quorate.server.zookeeper.fourletter.FourLetterConnection}.
 *
 * <h2>Differences from ZooKeeper</h2>
 *
 * <ul>
 *   <li>The root counts as one znode, not two.
 *   <li>{@code cons} and {@code stat} omit the connection that asks, and {@code cons} has no {@code
 *       lcxid}.
 *   <li>{@code conf} omits settings that do not exist, such as {@code tickTime}.
 *   <li>{@code dump} lists the sessions like a ZooKeeper follower.
 *   <li>{@code hash} has only the digest of the current state.
 *   <li>{@code wchp} lists at most 10,000 watches, and {@code wchs} counts a path twice if it has a
 *       recursive watch and another one.
 *   <li>The mask of {@code stmk} has no effect.
 * </ul>
 */
@NullMarked
package io.quorate.server.zookeeper.fourletter;

import org.jspecify.annotations.NullMarked;
