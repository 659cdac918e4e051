package io.quorate.server.audit;

import io.quorate.data.Zxid;
import io.quorate.server.access.AclText;
import io.quorate.server.base.JsonText;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
    StringBuilder json = new StringBuilder("{\"time\":\"");
    json.append(Instant.ofEpochMilli(entry.timeMillis())).append('"');
    add(json, "zxid", Zxid.format(entry.zxid()));
    add(json, "session", actor.sessionId() == 0 ? "" : Zxid.format(actor.sessionId()));
    add(json, "address", actor.address());
    add(json, "identities", actor.identities());
    add(json, "operation", entry.operation());
    add(json, "path", entry.path());
    add(json, "acl", entry.acl().stream().map(AclText::of).toList());
    add(json, "result", entry.result());
    add(json, "detail", entry.detail());
    return json.append("}\n").toString();
  }

  private static void add(StringBuilder json, String name, String value) {
    if (!value.isEmpty()) {
      json.append(",\"").append(name).append("\":").append(JsonText.quote(value));
    }
  }

  private static void add(StringBuilder json, String name, List<String> values) {
    if (!values.isEmpty()) {
      json.append(",\"").append(name).append("\":");
      json.append(values.stream().map(JsonText::quote).collect(Collectors.joining(",", "[", "]")));
    }
  }
}
