package io.quorate.data.internal;

import io.quorate.data.ZnodeStat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One change of one value, as the servers have recorded it. It does not contain the data.
 *
 * @param key the path of the value, relative to the requested path; empty for that path itself
 * @param number the number of the transaction in the history
 * @param zxid the zxid of the transaction
 * @param timeMillis the log time of the transaction, since 1970
 * @param author the identities of the client, as the servers know them
 * @param kind the kind in the label of the transaction; empty without a label
 * @param text the text of that label, or empty
 * @param values the number of values that the transaction changed
 * @param before the stat of the old value; null if there was none
 * @param purgedBy the client that has erased the old data, or empty
 */
public record HistoryEntry(
    String key,
    long number,
    long zxid,
    long timeMillis,
    String author,
    String kind,
    String text,
    int values,
    @Nullable ZnodeStat before,
    String purgedBy) {
  /** {@return the largest size of the entry in a message, in bytes} */
  public long bytes() {
    return 2 * OpResult.FIXED_BYTES + Utf8Size.of(List.of(key, author, kind, text, purgedBy));
  }
}
