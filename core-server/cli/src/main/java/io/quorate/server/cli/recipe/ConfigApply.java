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
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.ValueWrites;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CommandFailure;
import java.io.IOException;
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
          "Also delete configuration that did not come from this folder of this repository. The"
              + " values of other programs stay.")
  private boolean prune;

  @Option(
      names = "--uncommitted",
      description = "Release the files on the disk instead of those of the Git commit.")
  private boolean uncommitted;

  int run(QuorateCommand quorate) throws IOException, InterruptedException {
    FolderContent content = folder.read(uncommitted, ConfigFolder.warnings(quorate));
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
      QuorateCommand quorate, Releases releases, FolderContent content, LastApply last)
      throws IOException, InterruptedException {
    GitCheckout git = content.git();
    boolean isOtherSource =
        !last.source().commit().isEmpty() && (git == null || !git.continues(last.source()));
    if (!prune) {
      refuseDeletionsOfOthers(
          content, last, isOtherSource || (git != null && git.isCopyOf(last.source())));
    }
    SortedMap<String, StoredValue> stored = releases.readableValues();
    QuorateClient client = quorate.client.connect();
    last.refuseNesting(client, stored.keySet());

    SortedSet<String> keys = new TreeSet<>(content.files().keySet());
    keys.addAll(last.zxids().keySet());
    keys.removeIf(key -> !folder.includes(key));
    List<String> unlisted =
        ConfigFolder.belowRoot(stored).keySet().stream()
            .filter(key -> folder.includes(key) && !last.matches(key, stored.get(key)))
            .toList();
    Set<String> foreign =
        Set.copyOf(client.join(ValueWrites.foreign(client, folder.root(), unlisted)));
    List<String> others =
        unlisted.stream().filter(key -> !keys.contains(key) && !foreign.contains(key)).toList();

    String subject = content.subject();
    Draft draft =
        releases
            .draft()
            .commit(content.commit())
            .message(subject.length() > SUBJECT_CHARS_MAX ? "" : subject);
    SortedMap<String, Long> next = new TreeMap<>(last.zxids());
    List<String> conflicts = new ArrayList<>();
    List<String> adopted = new ArrayList<>();
    for (String key : keys) {
      StoredValue value = stored.get(key);
      byte[] data = content.files().get(key);
      if (Arrays.equals(data, value == null ? null : value.data())) {
        next.compute(key, (same, old) -> value == null ? null : value.stat().mzxid());
        adopted.addAll(foreign.contains(key) ? List.of(key) : List.of());
        continue;
      }
      draft.expect(key, value == null ? null : value.stat());
      if (data == null) {
        draft.delete(key);
        next.remove(key);
      } else {
        draft.put(key, data);
        next.put(key, LastApply.NOW);
      }
      boolean replacesOthers = isOtherSource && value != null && data != null;
      if (replacesOthers
          || (!last.matches(key, value) && !last.isReverted(releases, key, value, data))) {
        conflicts.add(releases.pathOf(key));
      }
    }
    if (prune) {
      others.forEach(
          key -> draft.delete(key).expect(key, Objects.requireNonNull(stored.get(key)).stat()));
    }

    Op remember = last.replaceWith(next, content.source());
    List<ValueChange> planned = draft.with(remember).changes();
    List<ConfigDiff> changes = ConfigDiff.of(releases, planned);
    List<String> unmanaged = prune ? List.of() : others.stream().map(releases::pathOf).toList();
    ReleaseOptions.Plan plan = new ReleaseOptions.Plan(changes, conflicts, unmanaged);
    options.show(quorate, plan);
    refuseOverridden(releases, planned, stored, prune ? List.of() : others);
    if (!conflicts.isEmpty() && !overwrite && !options.isDryRun()) {
      options.report(quorate, plan, null);
      throw ConfigFolder.refused(
          "This would overwrite changes that did not come from the folder: %s. %sCopy them into the folder, or discard them with --overwrite."
              .formatted(
                  String.join(", ", conflicts),
                  isOtherSource ? "The last apply came from " + last.source() + ". " : ""));
    }
    if (!options.isDryRun()) {
      // The release does not write a value that equals its file.
      for (String key : adopted) {
        releases.adopt(key);
      }
      boolean isFirstCommit = last.source().commit().isEmpty() && !content.commit().isEmpty();
      if (changes.isEmpty()
          && (!next.equals(last.zxids()) || isFirstCommit || (isOtherSource && git != null))) {
        client.multi(remember); // the folder has caught up with other changes
      }
    }
    if (git != null && content.isCommit()) {
      Stream<String> commits =
          releases.list().stream().map(Release::commit).filter(it -> !it.isEmpty());
      options.excuse(git.trailers(commits.findFirst().orElse("")));
    }
    return options.report(quorate, plan, options.release(quorate, releases, draft));
  }

  /** A value may be missing from the folder because it has never been there. */
  private void refuseDeletionsOfOthers(FolderContent content, LastApply last, boolean isOtherSource)
      throws IOException, InterruptedException {
    List<String> applied = last.zxids().keySet().stream().filter(folder::includes).toList();
    List<String> missing = applied.stream().filter(it -> !content.files().containsKey(it)).toList();
    GitCheckout git = content.git();
    String advice = " Check the folder and --root, or delete these values with --prune.";
    if (isOtherSource && !missing.isEmpty()) {
      throw ConfigFolder.refused(
          "%s has values from another source (%s), which this folder lacks: %s. Each repository needs its own root.%s"
              .formatted(folder.root(), last.source(), Texts.list(missing), advice));
    }
    if (!last.source().commit().isEmpty()) {
      return;
    }
    if (git != null && content.isCommit()) {
      for (String key : missing) {
        if (!git.hasHad(key)) {
          throw ConfigFolder.refused(
              "The last apply stored %s, but no commit of this checkout has removed that file.%s"
                  .formatted(key, advice));
        }
      }
    } else if (applied.size() >= WRONG_FOLDER_VALUES_MIN && missing.equals(applied)) {
      throw ConfigFolder.refused(
          "The folder has none of the %d values of the last apply to %s.%s"
              .formatted(applied.size(), folder.root(), advice));
    }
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
