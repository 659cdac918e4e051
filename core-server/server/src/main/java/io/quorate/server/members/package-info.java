/**
 * Changes of the members: the list that operators read and write, and the checks of a new list.
 *
 * <p>The node gives the wanted list to the leader. The single steps towards it are part of the
 * consensus protocol, so {@code replication.Reconfiguration} plans them.
 *
 * <p>Starting points: {@link io.quorate.server.members.MembersZnode}, {@link
 * io.quorate.server.members.MemberChanges}.
 */
@NullMarked
package io.quorate.server.members;

import org.jspecify.annotations.NullMarked;
