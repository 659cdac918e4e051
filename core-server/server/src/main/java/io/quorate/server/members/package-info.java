/**
 * Changes of the members: the list that operators read and write, and the checks of a new list.
 *
 * <p>The node gives the wanted list to the leader. The single steps towards it are part of the
 * consensus protocol, so {@code replication.Reconfiguration} plans them.
 *
 * <p>Starting points: {@link io.quorate.server.members.MembersZnode}, {@link
 * io.quorate.server.members.MemberChanges}.
 *
 * <h2>Rules</h2>
 *
 * <p>ADR 0020 has the protocol. An operator sees these rules:
 *
 * <ul>
 *   <li>A learner does not count for a majority, so a server that is slow to start cannot stop
 *       writes.
 *   <li>A change is refused unless a majority of the new voters is up. Learners count as up, even
 *       before they start.
 *   <li>A voter leaves only while there are more voters than requested. A removal can therefore
 *       wait for a learner.
 *   <li>A plain write to {@code /zookeeper/config} is answered when it is stored. It does not
 *       confirm a removal. The znode lists the members after the change, so a learner is a
 *       participant.
 *   <li>A new change continues from an incomplete one, where ZooKeeper answers {@code
 *       RECONFIGINPROGRESS}.
 * </ul>
 *
 * <p>Pravega's zookeeper-operator reads the role of a pod from the {@code dynamicConfigFile}. A
 * removed server lists itself there as an observer, so a pod that returns to its old volume starts
 * and is added again.
 */
@NullMarked
package io.quorate.server.members;

import org.jspecify.annotations.NullMarked;
