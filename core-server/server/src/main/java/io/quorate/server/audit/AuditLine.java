package io.quorate.server.audit;

import io.quorate.data.internal.Zxid;
import io.quorate.server.access.AclText;
import io.quorate.server.json.FlatJson;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The JSON of an entry in the audit log. It never contains the data of a znode. */
final class AuditLine {
  private static final Pattern BEGINNING =
      Pattern.compile("\\{\"time\":\"([^\"]+)\",\"zxid\":\"0x([0-9a-f]{1,16})\"");

  private AuditLine() {}

  /** A place in the log of the ensemble. */
  record Position(long timeMillis, long zxid) {
    static final Position START = new Position(0, 0);

    /** The time counts too, because a new ensemble uses the same zxids again. */
    boolean isAfter(Position other) {
      return zxid > other.zxid || timeMillis > other.timeMillis;
    }
  }

  /** Returns the position of a line; null if the line is damaged. */
  static @Nullable Position positionOf(String json) {
    Matcher matcher = BEGINNING.matcher(json);
    try {
      return matcher.lookingAt()
          ? new Position(
              Instant.parse(matcher.group(1)).toEpochMilli(),
              Long.parseUnsignedLong(matcher.group(2), 16))
          : null;
    } catch (DateTimeException e) {
      return null;
    }
  }

  /** Returns the line with its line end. Empty fields are left out. */
  static String of(JournalEntry entry) {
    Actor actor = entry.actor();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("time", Instant.ofEpochMilli(entry.timeMillis()).toString());
    json.put("zxid", Zxid.format(entry.zxid()));
    json.put("session", actor.sessionId() == 0 ? "" : Zxid.format(actor.sessionId()));
    json.put("address", actor.address());
    json.put("identities", actor.identities());
    json.put("operation", entry.operation());
    json.put("path", entry.path());
    json.put("acl", entry.acl().stream().map(AclText::of).toList());
    json.put("result", entry.result());
    json.put("detail", entry.detail());
    json.values().removeIf(value -> value.equals("") || value.equals(List.of()));
    return FlatJson.of(json) + "\n";
  }
}
