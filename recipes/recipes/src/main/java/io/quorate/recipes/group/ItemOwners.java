package io.quorate.recipes.group;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/**
 * The owners of all items of a partitioner as of one zxid, as this member knows them.
 *
 * @param byItem the id of the owner by item, without the free items
 * @param free items without an owner, in order
 * @param members ids, the oldest first
 * @param zxid at which this was the state; 0 if nothing was read yet
 * @param age the time since this was last known to be current
 */
public record ItemOwners(
    SortedMap<String, String> byItem,
    List<String> free,
    List<String> members,
    long zxid,
    Duration age) {}
