package io.quorate.server.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates the documents about settings from their {@link Setting} annotations. */
final class ConfigReference {
  private static final int COMMENT_COLUMNS_MAX = 98;

  private ConfigReference() {}

  /** The text of {@code docs/operations/configuration.md}. */
  static String markdown() {
    StringBuilder out = new StringBuilder();
    out.append(
        """
        # Configuration

        <!-- Generated from the @Setting annotations in the package config; ConfigReferenceTest writes it. -->

        A server reads its settings from a UTF-8 file with one `key = value` per line. `#` starts a comment line.

        ```sh
        quorate server --config FILE                   # start a server
        quorate server --config FILE --check-config    # only check and print the settings
        ```

        * An unknown, repeated, invalid or contradictory setting prevents the start.
        * Durations and sizes need a unit: `500ms`, `10s`, `2m`, `1h`, `512B`, `64KiB`, `64MiB`, `1GiB`.
        * Paths are relative to the file. `yes` and `no` mean `on` and `off`.
        * Separate list items by commas, and identities by semicolons.
        * Every secret can be in a file instead: `peer.secret.file = FILE` reads the first line of FILE.
        * `bind = 0.0.0.0` sets the default of `client.bind`, `peer.bind` and `admin.bind`.

        ## Environment variables

        Variables override the file: `QUORATE_CLIENT_PORT` sets `client.port`. Their paths are relative to the working
        directory. Without `--config`, the server uses only variables. A misspelled setting prevents the start, and
        other unknown `QUORATE_` variables cause a warning.

        The heap and the log have [their own variables](command-line.md#jvm-settings).
        """);
    documented()
        .forEach(
            (heading, keys) -> {
              out.append("\n## ").append(heading).append("\n\n");
              out.append("| Setting | Values | Default | Description |\n");
              out.append("| --- | --- | --- | --- |\n");
              for (ConfigKey key : keys) {
                out.append(
                    "| `%s` | %s | %s | %s |\n"
                        .formatted(key.name(), key.values(), defaultCell(key), key.doc()));
              }
            });
    return out.toString();
  }

  /** The text of the example in the distribution: required settings, and the others as comments. */
  static String example() {
    StringBuilder out = new StringBuilder();
    out.append(
        """
        # Configuration of a single server on this machine. Copy this file to quorate.conf, change
        # what you need, and start the server with
        #
        #   bin/quorate server --config conf/quorate.conf
        #
        # Settings that begin with # show the default.
        """);
    documented()
        .forEach(
            (heading, keys) -> {
              out.append("\n# ---- ").append(heading).append('\n');
              for (ConfigKey key : keys) {
                out.append('\n');
                wrap(out, key.doc() + " (" + key.values() + ")");
                String line = key.name() + " = " + key.defaultText();
                out.append(key.isRequired() ? "" : "#").append(line.strip()).append('\n');
              }
            });
    return out.toString();
  }

  private static Map<String, List<ConfigKey>> documented() {
    Map<String, List<ConfigKey>> sections = new LinkedHashMap<>();
    for (ConfigKey key : Settings.ALL) {
      if (!key.doc().isEmpty()) {
        sections.computeIfAbsent(key.heading(), heading -> new ArrayList<>()).add(key);
      }
    }
    return sections;
  }

  private static String defaultCell(ConfigKey key) {
    String text = key.defaultText();
    return key.isRequired() ? "required" : text.isEmpty() ? "none" : "`" + text + "`";
  }

  private static void wrap(StringBuilder out, String text) {
    StringBuilder line = new StringBuilder("#");
    for (String word : text.split(" ")) {
      if (line.length() + 1 + word.length() > COMMENT_COLUMNS_MAX) {
        out.append(line).append('\n');
        line = new StringBuilder("#");
      }
      line.append(' ').append(word);
    }
    out.append(line).append('\n');
  }
}
