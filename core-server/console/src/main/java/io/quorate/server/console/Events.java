package io.quorate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.discovery.internal.InstanceLimits;
import io.quorate.recipes.discovery.internal.InstancePayload;
import io.quorate.recipes.discovery.internal.InstanceStatus;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.discovery.internal.StoredOverride;
import io.quorate.recipes.discovery.internal.Workers;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.server.audit.JournalEntry;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Says what the writes of discovery and of jobs mean. */
final class Events {
  /**
   * The second group is the folder of the missing instances or of the overrides, and the third the
   * znode.
   */
  private static final Pattern OF_A_SERVICE =
      Pattern.compile(
          "%s/([^/]++)/(?:(%s|%s)/)?([^/]++)$"
              .formatted(
                  ServiceZnodes.ROOT,
                  Pattern.quote(ZnodePath.MISSING),
                  Pattern.quote(Roster.OVERRIDES)));

  private Events() {}

  /** Returns a sentence such as "pay-1 was drained by user:ann"; empty for other writes. */
  static String of(JournalEntry entry) {
    JournalEntry.Change change = entry.change();
    if (change == null || change.type() == null) {
      return "";
    }
    boolean isGone = change.type() == WatchEvent.Type.NODE_DELETED;
    String name = ZnodePath.name(entry.path());
    if (name.equals(JobZnodes.SWITCH) && change.type() == WatchEvent.Type.NODE_DATA_CHANGED) {
      byte[] position = change.after();
      if (position == null || position.length == 0) {
        return "The job was resumed";
      }
      return Arrays.equals(position, JobZnodes.PAUSED.getBytes(UTF_8)) ? "The job was paused" : "";
    }
    Matcher path = OF_A_SERVICE.matcher(entry.path());
    if (!path.find() || !InstanceLimits.isListed(name) || LockQueue.isEntry(name)) {
      return name.equals(JobZnodes.REQUEST) && !isGone ? "A run was requested" : "";
    }
    String id = Workers.idOf(name);
    if (Roster.OVERRIDES.equals(path.group(2))) {
      return isGone
          ? id + " has its own traffic settings again"
          : id + ": " + describeOverride(entry.path(), change.after());
    }
    // The end of a session leaves no data.
    byte[] data = isGone ? change.before() : change.after();
    if ((isGone || path.group(2) != null)
        && (data == null || ServiceZnodes.read(data).isPresent())) {
      return isGone ? (path.group(2) == null ? id + " has left" : "") : id + " went missing";
    }
    return ServiceZnodes.read(change.after())
        .map(InstancePayload.Registered::instance)
        .map(
            it ->
                id
                    + (change.type() == WatchEvent.Type.NODE_CREATED
                        ? " has registered"
                        : " is "
                            + (it.draining() ? "draining, and " : "")
                            + Value.shortened(InstanceStatus.healthOf(it))))
        .orElse("");
  }

  private static String describeOverride(String path, byte @Nullable [] data) {
    try {
      return InstanceStatus.describe(StoredOverride.JSON.decode(path, data).toOverride());
    } catch (UnreadableRecordException e) {
      return Value.shortened(String.valueOf(e.getMessage()));
    }
  }
}
