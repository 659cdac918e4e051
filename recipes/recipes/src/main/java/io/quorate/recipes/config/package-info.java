/**
 * Central configuration that running processes follow without a restart. Use {@link
 * io.quorate.recipes.config.Config} for one typed value, and {@link
 * io.quorate.recipes.config.ConfigTree} for several texts that change together.
 *
 * <p>Each process sees the values in the order in which they were written. It may skip some, but
 * never the last one. While the client is disconnected, it keeps the last valid value, and {@code
 * age()} tells how outdated that can be.
 *
 * <h2>Znodes</h2>
 *
 * <p>A value is the data of one znode, as its codec writes it. A znode that was deleted and created
 * again is a new value. Writers do not queue: the fastest one wins, and the others retry.
 *
 * <p>In a tree, a znode is a folder if its data is null. It is also a folder if it was created with
 * empty data, was never written, and has or had children. Ephemeral znodes and names that begin
 * with a dot are hidden. All other znodes are keys.
 *
 * <p>No event reports a revoked permission, so a client rereads everything about every two minutes.
 *
 * <h2>The history</h2>
 *
 * <p>The servers keep the history outside the tree. It outlives its znodes, and is part of
 * snapshots and backups. All values below one top-level znode share their release numbers.
 *
 * <ul>
 *   <li>The history keeps 100 changes or 4 MiB for each value, and 32 MiB for the ensemble. Each
 *       folder divides its room equally, so thousands of siblings can push out the history of a
 *       value. A rollback fails if it needs a dropped change.
 *   <li>A release has at most 1,024 changed values, 1 MiB of new data, 8 MiB of replaced data and
 *       4,096 operations. Its message and commit have at most 1 KiB.
 *   <li>To read an old value, a client needs the permission READ on the present znode, and on each
 *       znode that was deleted at its path since.
 *   <li>A rollback gives a deleted value its last access control list. It fails if somebody has
 *       created the value anew with further readers.
 *   <li>After a purge, log files, snapshots and backups keep their copies. Replace a leaked
 *       password in any case.
 * </ul>
 */
@NullMarked
package io.quorate.recipes.config;

import org.jspecify.annotations.NullMarked;
