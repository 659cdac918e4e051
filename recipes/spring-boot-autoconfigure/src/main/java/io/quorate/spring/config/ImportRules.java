package io.quorate.spring.config;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;

/**
 * Decides which locations outside Quorate Spring Boot may open. Otherwise a writer of the central
 * configuration could make the application read a local secret, and send it to any host.
 * Thread-safe.
 */
final class ImportRules {
  private static final Pattern NO_FILE = Pattern.compile("(?s)(?!file:|classpath:)[^/:]{2,}:.*");

  /** The locations of {@code quorate.config.allowed-imports}. */
  private final Set<String> allowed = ConcurrentHashMap.newKeySet();

  /**
   * The locations that local files import without central values. Any other one can come from a
   * placeholder with a central value.
   */
  private final Set<String> local = ConcurrentHashMap.newKeySet();

  private volatile boolean hasCentralValues;

  /** Ends the loading without central values, which has found the setting for further locations. */
  void enforce(Collection<String> locations) {
    hasCentralValues = true;
    locations.forEach(it -> parts(ConfigDataLocation.of(it)).forEach(allowed::add));
  }

  /**
   * @param byCentral whether a central document imports the location
   * @throws IllegalArgumentException if Spring Boot must not open it
   */
  void require(ConfigDataLocation location, boolean byCentral) {
    if (!hasCentralValues) {
      parts(location).forEach(local::add);
    } else if (!parts(location)
        .allMatch(it -> allowed.contains(it) || (!byCentral && local.contains(it)))) {
      throw new Reasons.Invalid(
          "spring.config.import",
          "is not listed in the local setting quorate.config.allowed-imports",
          "%s imports %s, which the local setting quorate.config.allowed-imports does not list."
              .formatted(
                  byCentral ? "A central document" : "Only with the central values, a local file",
                  location));
    }
  }

  /** Returns whether a location names only local files, so that no setting can redirect it. */
  static boolean isFile(ConfigDataLocation location) {
    return parts(location).noneMatch(it -> NO_FILE.matcher(it).matches());
  }

  private static Stream<String> parts(ConfigDataLocation location) {
    return Stream.of(location.split()).map(ConfigDataLocation::getValue);
  }
}
