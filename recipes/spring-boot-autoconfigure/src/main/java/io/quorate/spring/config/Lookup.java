package io.quorate.spring.config;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.Assert;

/** Gives one run of Spring Boot's loading its values, and notes the paths that it asks for. */
final class Lookup {

  final Snapshot snapshot;

  /** Empty until the local files have been read. */
  final String application;

  /** Explains why a required import may have found nothing. */
  final String hint;

  final Set<String> asked = new TreeSet<>();
  boolean isRequired;

  Lookup(Snapshot snapshot, String application, String hint) {
    this.snapshot = snapshot;
    this.application = application;
    this.hint = hint;
  }

  static Lookup of(Binder binder) {
    ImportSource.Run run = ImportSource.Run.of(binder);
    if (run != null) {
      return run.lookup().apply(binder);
    }
    Assert.state(
        !binder.bind("quorate.enabled", Boolean.class).orElse(true),
        "The import quorate: needs a SpringApplication. Use @SpringBootTest, or set"
            + " quorate.enabled=false.");
    return new Lookup(Snapshot.EMPTY, "", "");
  }

  /** Notes that the application needs the values at and below a path. */
  void ask(String path) {
    Assert.isTrue(
        ZnodePath.isValid(path),
        () -> "Cannot import '%s', which is no valid path.".formatted(path));
    asked.add(path);
    snapshot
        .refused()
        .forEach(
            (refused, reason) -> {
              if (ZnodePath.isInSubtree(refused, path)
                  && !ConfigZnodes.isSkipped(ZnodePath.keyOf(path, refused))) {
                throw new IllegalStateException("Cannot import %s: %s".formatted(refused, reason));
              }
            });
  }

  /** Returns whether the snapshot covers all paths that were asked for. */
  boolean isComplete() {
    return snapshot.roots().containsAll(asked);
  }

  ZnodeResource resource(String path) {
    return new ZnodeResource(path, snapshot.values().get(path));
  }

  /** Returns the relative paths of the values below a folder, whose path ends with a slash. */
  List<String> keysBelow(String folder) {
    return snapshot.values().keySet().stream()
        .filter(path -> path.startsWith(folder))
        .map(path -> path.substring(folder.length()))
        .toList();
  }
}
