package io.quorate.server.cli.recipe;

import io.quorate.client.BadVersionException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.ReleaseConflictException;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.StoredValue;
import io.quorate.recipes.config.ValueChange;
import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.internal.ValueWrites;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.znode.TenantConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate config apply}: compares a folder, the stored values and the last apply. */
final class ConfigApply {
  /** A longer subject of a commit may not fit into a release. */
  private static final int SUBJECT_CHARS_MAX = 200;

  /** Fewer files are often renamed together. */
  private static final int WRONG_FOLDER_VALUES_MIN = 3;

  @Mixin private ConfigFolder folder = new ConfigFolder();
  @Mixin private ReleaseOptions options = new ReleaseOptions();

  @Option(
      names = "--overwrite",
      description = "Also replace or delete values that others changed since the last apply.")
  private boolean overwrite;

  @Option(
      names = "--prune",
      description =
          "Also delete configuration that did not come from the folder, and accept a folder with"
              + " entirely new files. The values of other programs stay.")
  private boolean prune;

  int run(QuorateCommand quorate) throws InterruptedException {
    ConfigFolder.Content content = folder.read(ConfigFolder.warnings(quorate));
    Releases releases = quorate.recipes().releases(folder.root());
    QuorateClient client = quorate.client.connect();
    LastApply last = LastApply.read(client, folder.root());
    try {
      return apply(quorate, releases, content, last);
    } catch (ReleaseConflictException
        | BadVersionException
        | NodeExistsException
        | CommandFailure e) {
      if (last.equals(LastApply.read(client, folder.root()))) {
        throw e;
      }
      // A retry could replace a newer commit with an older one.
      throw ConfigFolder.refused("Another apply has changed " + folder.root() + " meanwhile.");
    }
  }

  private int apply(
      QuorateCommand quorate, Releases releases, ConfigFolder.Content content, LastApply last)
      throws InterruptedException {
    List<String> applied = last.zxids().keySet().stream().filter(folder::includes).toList();
    if (!prune
        && applied.size() >= WRONG_FOLDER_VALUES_MIN
        && applied.stream().noneMatch(content.files()::containsKey)) {
      throw ConfigFolder.refused(
          "The folder has none of the "
              + applied.size()
              + " values of the last apply to "
              + folder.root()
              + ". Check the folder and --root, or delete these values with --prune.");
    }
    SortedMap<String, StoredValue> stored = releases.readableValues();
    QuorateClient client = quorate.client.connect();
    last.refuseNesting(client, stored.keySet());
    SortedSet<String> keys = new TreeSet<>(content.files().keySet());
    keys.addAll(last.zxids().keySet());
    keys.removeIf(key -> !folder.includes(key));
    Set<String> present = ConfigFolder.belowRoot(stored).keySet();
    Set<String> foreign =
        Set.copyOf(client.join(ValueWrites.foreign(client, folder.root(), present)));
    List<String> others =
        present.stream()
            .filter(key -> folder.includes(key) && !keys.contains(key) && !foreign.contains(key))
            .toList();
    String subject = content.git().subject();
    Draft draft =
        releases
            .draft()
            .commit(content.git().commit())
            .message(subject.length() > SUBJECT_CHARS_MAX ? "" : subject);
    SortedMap<String, Long> next = new TreeMap<>(last.zxids());
    List<String> conflicts = new ArrayList<>();
    for (String key : keys) {
      StoredValue value = stored.get(key);
      byte[] data = content.files().get(key);
      boolean differs = !Arrays.equals(data, value == null ? null : value.data());
      draft.expect(key, value == null ? null : value.stat());
      if (data == null) {
        draft.delete(key);
        next.remove(key);
      } else {
        draft.put(key, data);
        if (differs) {
          TenantConfig.warnIfShared(quorate, releases.pathOf(key));
        }
        next.put(key, differs || value == null ? LastApply.NOW : value.stat().mzxid());
      }
      if (differs && !last.matches(key, value) && !last.isReverted(releases, key, value, data)) {
        conflicts.add(releases.pathOf(key));
      }
    }
    if (prune) {
      others.forEach(
          key -> draft.delete(key).expect(key, Objects.requireNonNull(stored.get(key)).stat()));
    }

    Op remember = last.replaceWith(next);
    List<ValueChange> planned = draft.with(remember).changes();
    List<ConfigDiff> changes = ConfigDiff.of(releases, planned);
    List<String> unmanaged = prune ? List.of() : others.stream().map(releases::pathOf).toList();
    ReleaseOptions.Plan plan = new ReleaseOptions.Plan(changes, conflicts, unmanaged);
    options.show(quorate, plan);
    refuseOverridden(releases, planned, stored, prune ? List.of() : others);
    if (!conflicts.isEmpty() && !overwrite && !options.isDryRun()) {
      options.report(quorate, plan, null);
      throw ConfigFolder.refused(
          "This would overwrite changes that did not come from the folder: "
              + String.join(", ", conflicts)
              + ". Copy them into the folder, or discard them with --overwrite.");
    }
    for (String key : keys) {
      // The release does not write a value that equals its file.
      if (!options.isDryRun()
          && foreign.contains(key)
          && Arrays.equals(
              content.files().get(key), Objects.requireNonNull(stored.get(key)).data())) {
        releases.adopt(key);
      }
    }
    if (changes.isEmpty() && !options.isDryRun() && !next.equals(last.zxids())) {
      client.multi(remember); // the folder has caught up with other changes
    }
    if (!content.git().commit().isEmpty()) {
      Stream<String> commits =
          releases.list().stream().map(Release::commit).filter(it -> !it.isEmpty());
      options.excuse(content.git().trailers(commits.findFirst().orElse("")));
    }
    return options.report(quorate, plan, options.release(quorate, releases, draft));
  }

  /**
   * Refuses a change that a stored value outside the folder would hide, such as an emergency fix.
   */
  private static void refuseOverridden(
      Releases releases,
      List<ValueChange> changes,
      Map<String, StoredValue> stored,
      List<String> others) {
    for (ValueChange change : changes) {
      Map<String, String> before = Documents.valuesOf(change.key(), change.before());
      Map<String, String> after = Documents.valuesOf(change.key(), change.after());
      for (String other : others) {
        List<String> both = List.of(change.key(), other);
        List<ConfigLayout.Source> sources =
            ConfigLayout.possibleReaders(both)
                .map(layout -> layout.sources(both))
                .filter(it -> it.size() == 2 && it.get(1).key().equals(other))
                .findFirst()
                .orElse(List.of());
        if (sources.isEmpty()) {
          continue;
        }
        Map<String, String> above =
            propertiesOf(
                sources.get(1),
                Documents.valuesOf(other, Objects.requireNonNull(stored.get(other)).data()));
        Map<String, String> old = propertiesOf(sources.get(0), before);
        Map<String, String> now = propertiesOf(sources.get(0), after);
        if (above.keySet().stream()
            .anyMatch(name -> !Objects.equals(old.get(name), now.get(name)))) {
          throw ConfigFolder.refused(
              "%s overrides a key that this release changes in %s, so that change would have no effect. Delete the overriding value with --prune, or add it to the folder."
                  .formatted(releases.pathOf(other), change.key()));
        }
      }
    }
  }

  /**
   * Spring Boot ignores the case, dashes and underscores. A list comes from one source as a whole.
   */
  private static Map<String, String> propertiesOf(
      ConfigLayout.Source source, Map<String, String> fields) {
    Map<String, String> properties = new TreeMap<>();
    fields.forEach(
        (field, text) -> {
          String name = Objects.requireNonNullElse(source.property(), field);
          properties.merge(
              name.toLowerCase(Locale.ROOT).replaceAll("[-_]|\\[\\d.*", ""),
              text,
              (one, other) -> one + "," + other);
        });
    return properties;
  }
}
