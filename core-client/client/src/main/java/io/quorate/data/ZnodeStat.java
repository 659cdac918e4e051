package io.quorate.data;

/**
 * The metadata of a znode. The fields have the same meaning as in ZooKeeper.
 *
 * <p>Times are those of the leader's clock, in milliseconds since 1970 UTC.
 *
 * @param czxid the zxid of the creation. It differs if the znode was deleted and created again
 * @param mzxid the zxid of the last change of the data, or of the creation
 * @param pzxid the zxid of the last creation or deletion of a direct child, or of the creation
 * @param ctimeMillis the time of the creation
 * @param mtimeMillis the time of the last change of the data, or of the creation
 * @param version the number of changes of the data. After 2^31-1 it continues at -2^31, and it
 *     skips -1, which stands for any version in conditions
 * @param cversion the number of creations and deletions of direct children
 * @param aversion the number of changes of the access control list
 * @param ephemeralOwner the id of the session that owns an ephemeral znode; otherwise 0
 * @param dataLength the length of the data in bytes; 0 for null data
 * @param numChildren the number of direct children
 * @param expiresAtMillis when the ensemble deletes the znode, if it has no children: at its expiry
 *     or at the end of its time to live, whichever comes first; 0 for never
 */
public record ZnodeStat(
    long czxid,
    long mzxid,
    long pzxid,
    long ctimeMillis,
    long mtimeMillis,
    int version,
    int cversion,
    int aversion,
    long ephemeralOwner,
    int dataLength,
    int numChildren,
    long expiresAtMillis) {}
