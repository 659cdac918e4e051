package io.quorate.server.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.server.access.AclText;
import io.quorate.server.base.JsonText;
import io.quorate.server.statemachine.Caller;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One operation in the audit log. It never contains the data of a znode or the hash of a password.
 *
 * @param timeMillis since 1970; from the leader's clock for a replicated operation
 * @param zxid of a replicated operation; otherwise the last applied zxid
 * @param path empty if the operation has none
 * @param acl empty unless the operation sets one
 * @param result {@code ok}, or the error in lower case
 * @param detail a text for people; may be empty
 */
record AuditLine(
    long timeMillis,
    long zxid,
    Caller caller,
    String operation,
    String path,
    List<Acl> acl,
    String result,
    String detail) {
  private static final Pattern BEGINNING =
      Pattern.compile("\\{\"time\":\"([^\"]+)\",\"zxid\":\"0x([0-9a-f]{1,16})\"");

  /** Estimated memory of a line, and of each identity in it, without their texts. */
  private static final int OBJECT_BYTES = 128;

  // A client can invent hundreds of long digest identities, which would fill the log.
  private static final int DIGESTS_MAX = 4;
  private static final int DIGEST_CHARS_MAX = 64;

  // A request may have a megabyte of path or list, even if it fails.
  private static final int TEXT_CHARS_MAX = 1 << 10;
  private static final int ACL_ENTRIES_MAX = 16;

  AuditLine {
    if (path.length() > TEXT_CHARS_MAX || acl.size() > ACL_ENTRIES_MAX) {
      detail =
          "shortened from %d characters of path and %d entries of acl"
              .formatted(path.length(), acl.size());
    }
    path = shortened(path);
    acl =
        acl.isEmpty()
            ? acl
            : acl.stream().limit(ACL_ENTRIES_MAX).map(AuditLine::shortened).toList();
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX));
  }

  /** Also removes the hash of a password. */
  private static Acl shortened(Acl entry) {
    String text = entry.identity().masked().text();
    String[] parts = text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX / 4)).split(":", 2);
    return new Acl(entry.permissions(), new Identity(parts[0], parts.length < 2 ? "" : parts[1]));
  }

  /** A place in the log of the ensemble. */
  record Position(long timeMillis, long zxid) {
    static final Position START = new Position(0, 0);
  }

  /** Returns a line that stands for missing lines. */
  static AuditLine gap(long timeMillis, long zxid, String detail) {
    return new AuditLine(
        timeMillis, zxid, new Caller(0, List.of()), "gap", "", List.of(), "", detail);
  }

  /** Returns the position of a line of JSON; null if the line is damaged. */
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

  /** Returns the estimated memory of the caller, which the lines of a transaction share. */
  long callerBytes() {
    long bytes = 0;
    for (Identity identity : caller.identities()) {
      bytes += OBJECT_BYTES + identity.id().length();
    }
    return bytes;
  }

  /** Returns the estimated memory without the caller. */
  long bytes() {
    long bytes = (long) OBJECT_BYTES + path.length() + detail.length();
    for (Acl entry : acl) {
      bytes += OBJECT_BYTES + entry.identity().id().length();
    }
    return bytes;
  }

  /** Returns the line with its line end. Empty fields are left out. */
  String toJson() {
    StringBuilder json =
        new StringBuilder("{\"time\":\"").append(Instant.ofEpochMilli(timeMillis)).append('"');
    add(json, "zxid", "0x" + Long.toHexString(zxid));
    add(
        json,
        "session",
        caller.sessionId() == 0 ? "" : "0x" + Long.toHexString(caller.sessionId()));
    List<String> names = new ArrayList<>();
    int digests = 0;
    for (Identity identity : caller.identities()) {
      if (identity.scheme().equals(Identity.IP)) {
        add(json, "address", identity.id());
      } else if (identity.scheme().equals(Identity.DIGEST)) {
        if (digests++ < DIGESTS_MAX) {
          names.add(digestName(identity));
        }
      } else if (!identity.equals(Caller.UNLIMITED)) {
        names.add(identity.toString());
      }
    }
    add(json, "identities", names);
    add(json, "operation", operation);
    add(json, "path", path);
    add(json, "acl", acl.stream().map(AclText::of).toList());
    add(json, "result", result);
    add(json, "detail", detail);
    return json.append("}\n").toString();
  }

  private static String digestName(Identity identity) {
    String name = identity.id().split(":", 2)[0];
    // A credential without a colon is its own name, and may be a password.
    boolean isCredential = Identity.digest(name.getBytes(UTF_8)).equals(identity);
    return "digest:"
        + (isCredential ? "?" : name.substring(0, Math.min(name.length(), DIGEST_CHARS_MAX)));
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
