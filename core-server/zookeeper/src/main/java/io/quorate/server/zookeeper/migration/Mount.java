package io.quorate.server.zookeeper.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A mount of Linux.
 *
 * @param source the mounted directory, as a path within its own file system
 */
record Mount(Path point, String source) {
  private static final Pattern ANONYMOUS = Pattern.compile(".*/[0-9a-f]{64}(/_data)?");
  private static final Pattern OF_THE_SYSTEM = Pattern.compile("/|/(proc|sys|dev)(/.*)?");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /** Returns the mounts of this process, without the root and those of the kernel. */
  static List<Mount> all(Path root) throws IOException {
    Path table = root.resolve("proc/self/mountinfo");
    String text = Files.exists(table) ? new String(Files.readAllBytes(table), UTF_8) : "";
    List<Mount> mounts = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String[] fields = line.split(" ", -1);
      String point =
          ESCAPE
              .matcher(fields[4])
              .replaceAll(
                  octal ->
                      Matcher.quoteReplacement(
                          Character.toString(Integer.parseInt(octal.group(1), 8))));
      if (!OF_THE_SYSTEM.matcher(point).matches()) {
        mounts.add(new Mount(root.resolve(point.substring(1)), fields[3]));
      }
    }
    return mounts;
  }

  /** Docker, podman and containerd give an anonymous volume a random name. */
  boolean isAnonymousVolume() {
    return ANONYMOUS.matcher(source).matches();
  }

  /** With {@code PrivateTmp}, systemd hides the host's directory behind an empty one. */
  boolean isPrivateTmp() {
    return source.contains("/systemd-private-");
  }
}
