package io.quorate.recipes.group;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/**
 * A consistent snapshot of which member owns which item of a partitioner.
 *
 * @param byItem the id of the owner by item, without the free items
 * @param free items without an owner, in order
 * @param members the ids of the members that get items, the oldest first
 * @param zxid the id of the last transaction that this snapshot includes; 0 if nothing was read yet
 * @param age the time since this was last known to be current
 */
public record ItemOwners(
    SortedMap<String, String> byItem,
    List<String> free,
    List<String> members,
    long zxid,
    Duration age) {}
