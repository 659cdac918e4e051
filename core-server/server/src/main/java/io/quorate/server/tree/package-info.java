/**
 * The tree of znodes, a copy-on-write structure. Only the node thread changes it. Any thread may
 * read a {@link io.quorate.server.tree.TreeView}.
 *
 * <p>Start with {@link io.quorate.server.tree.ZnodeTree}. This package changes znodes and does not
 * check whether an operation is allowed. {@code statemachine} does.
 */
@NullMarked
package io.quorate.server.tree;

import org.jspecify.annotations.NullMarked;
