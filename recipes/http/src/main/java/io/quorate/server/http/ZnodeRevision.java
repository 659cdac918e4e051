package io.quorate.server.http;

import io.quorate.data.ZnodeStat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the data of a znode. A version alone would repeat after the znode was deleted and
 * created again.
 */
public record ZnodeRevision(long czxid, int version) {
  static final String MISSING = "0";

  private static final Pattern FORMAT = Pattern.compile("([0-9a-f]{1,16})-([0-9]{1,10})");

  public static ZnodeRevision of(ZnodeStat stat) {
    return new ZnodeRevision(stat.czxid(), stat.version());
  }

  static String textOf(@Nullable ZnodeStat stat) {
    return stat == null ? MISSING : of(stat).toString();
  }

  /** Returns null for {@link #MISSING}, and for a text that is no revision of a znode. */
  static @Nullable ZnodeRevision parse(String text) {
    Matcher parts = FORMAT.matcher(text);
    // Version -1 would mean any version.
    return parts.matches() && Long.parseLong(parts.group(2)) < 0xFFFF_FFFFL
        ? new ZnodeRevision(
            Long.parseUnsignedLong(parts.group(1), 16), Integer.parseUnsignedInt(parts.group(2)))
        : null;
  }

  @Override
  public String toString() {
    return Long.toHexString(czxid) + "-" + Integer.toUnsignedString(version);
  }
}
