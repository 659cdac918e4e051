package io.quorate.server;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.Manifest;

/**
 * The origin of this program, as the manifest of its jar names it.
 *
 * @param version the Maven version; "unreleased" if the program does not run from a jar
 * @param commit the abbreviated Git commit, with "-dirty" after uncommitted changes, or "unknown"
 */
public record Build(String version, String commit) {
  private static final String UNKNOWN = "unknown";

  /** The build of the running program. */
  public static final Build CURRENT = of(attributesOfJar());

  static Build of(Attributes manifest) {
    return new Build(
        Objects.requireNonNullElse(manifest.getValue("Implementation-Version"), "unreleased"),
        Objects.requireNonNullElse(manifest.getValue("Quorate-Commit"), UNKNOWN)
            .replaceFirst("^(\\p{XDigit}{9})\\p{XDigit}+", "$1"));
  }

  private static Attributes attributesOfJar() {
    URL self = Build.class.getResource("Build.class");
    try {
      Manifest manifest =
          self != null && self.openConnection() instanceof JarURLConnection jar
              ? jar.getManifest()
              : null;
      return manifest == null ? new Attributes() : manifest.getMainAttributes();
    } catch (IOException unreadable) {
      return new Attributes();
    }
  }

  /** Returns one word that tells builds apart, such as {@code 1.4.0+8263a0f4e}. */
  public String label() {
    return commit.equals(UNKNOWN) ? version : version + "+" + commit;
  }

  /** Returns a text such as {@code 1.4.0 (commit 8263a0f4e)}. */
  public String describe() {
    return version + " (commit " + commit + ")";
  }
}
