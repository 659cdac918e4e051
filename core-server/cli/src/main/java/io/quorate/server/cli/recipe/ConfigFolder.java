package io.quorate.server.cli.recipe;

import io.quorate.recipes.config.StoredValue;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.FailureMessages;
import io.quorate.server.cli.io.PrivateFiles;
import io.quorate.server.cli.io.TextTable;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The folder of {@code config apply} and {@code config export}, with one file for each value. */
final class ConfigFolder {
  /** Files at the top of a repository that are no configuration. */
  private static final Pattern PROJECT_FILE =
      Pattern.compile(
          "(README|LICENSE|LICENCE|NOTICE|CHANGELOG|CODEOWNERS)(\\.txt|\\.rst)?"
              + "|Jenkinsfile|Dockerfile|Makefile|pom\\.xml|mvnw|mvnw\\.cmd|__MACOSX");

  @Parameters(index = "0", paramLabel = "DIR")
  private String directory = "";

  @Option(
      names = "--root",
      paramLabel = "PATH",
      description = "The znode that corresponds to the folder. Default: /config")
  private String root = ConfigZnodes.DEFAULT_ROOT;

  @Option(
      names = "--exclude",
      paramLabel = "GLOB",
      description = "Ignore matching files, folders and values, such as 'jobs' or '**.sh'.")
  private List<String> excludes = new ArrayList<>();

  String root() {
    return root;
  }

  /** Whether a key is configuration. The same rule applies to files and to stored values. */
  boolean includes(String key) {
    return !isExcluded(key)
        && !ConfigZnodes.isSkipped(key)
        && !PROJECT_FILE.matcher(key.split("/", 2)[0]).matches()
        && Stream.of(".md", ".adoc", "~").noneMatch(end -> (key + "/").contains(end + "/"));
  }

  private boolean isExcluded(String key) {
    for (String glob : excludes) {
      String name = glob.replaceFirst("^\\.?/", "").replaceFirst("/$", "");
      if (FileSystems.getDefault()
          .getPathMatcher("glob:" + name + "{,/**}")
          .matches(Path.of(key))) {
        return true;
      }
    }
    return false;
  }

  /**
   * @param takesUncommitted whether to read the disk instead of the commit
   */
  FolderContent read(boolean takesUncommitted, Consumer<String> warn) throws InterruptedException {
    try {
      Path folder = current();
      if (!Files.isDirectory(folder)) {
        throw refused(directory + " is not a folder. Use 'quorate config set' for one file.");
      }
      FolderContent content =
          new FolderReader(folder, this::includes, takesUncommitted, warn).read();
      if (!folder.equals(current())) {
        throw refused(directory + " was replaced while it was read. Try again.");
      }
      if (content.files().isEmpty()) {
        throw refused(directory + " has no configuration files.");
      }
      return content;
    } catch (IOException e) {
      throw refused("Cannot read " + directory + ": " + FailureMessages.describe(e) + ".");
    }
  }

  /** Names with two dots lead to a parent, or to a version of a ConfigMap. */
  static boolean isHidden(Path relative) {
    return StreamSupport.stream(relative.spliterator(), false)
        .map(Path::toString)
        .anyMatch(name -> ConfigZnodes.isSkipped(name) && !name.startsWith(".."));
  }

  /** Kubernetes replaces all files of a ConfigMap at once, by changing the link {@code ..data}. */
  private Path current() throws IOException {
    Path folder = path().toRealPath();
    Path link = folder.resolve("..data");
    Path version = Files.isDirectory(link) ? link.toRealPath() : folder;
    return folder.equals(version.getParent()) && version.getFileName().toString().startsWith("..")
        ? version
        : folder;
  }

  /** Writes all values or none, because applying a part would delete the others. */
  int write(SortedMap<String, byte[]> values, Consumer<String> warn) throws IOException {
    Path folder = Files.createDirectories(path()).toRealPath();
    if (!entries(folder).isEmpty()) {
      throw refused(directory + " is not empty. Name a new folder.");
    }
    Deque<Path> created = new ArrayDeque<>();
    int count = 0;
    try {
      for (Map.Entry<String, byte[]> value : values.entrySet()) {
        String key = value.getKey();
        if (includes(key)) {
          Files.write(create(folder, key, created), value.getValue());
          count++;
        } else if (!isExcluded(key)) {
          warn.accept("Skipped " + key + ", because 'config apply' ignores such a file.");
        }
      }
      return count;
    } catch (IOException | InvalidPathException e) {
      for (Path each : created) {
        Files.delete(each);
      }
      throw refused("Cannot write " + FailureMessages.describe(e) + ". --exclude skips a value.");
    }
  }

  private static Path create(Path folder, String key, Deque<Path> created) throws IOException {
    Path file = folder;
    for (String name : key.split("/", -1)) {
      Path parent = file;
      file = parent.resolve(name);
      if (name.contains("\\") || !parent.equals(file.getParent())) {
        throw new InvalidPathException(key, "a file with an unsafe name");
      }
      if (!Files.isDirectory(parent)) {
        created.push(Files.createDirectory(parent));
      }
    }
    created.push(PrivateFiles.create(file));
    return file;
  }

  private Path path() {
    if (directory.isEmpty()) {
      throw new IllegalArgumentException("DIR is empty. Write . for the current folder.");
    }
    return Path.of(directory);
  }

  private static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }

  /** Returns the data without that of the root, which has no file. */
  static SortedMap<String, byte[]> belowRoot(SortedMap<String, StoredValue> values) {
    SortedMap<String, byte[]> data = new TreeMap<>();
    values.forEach((key, value) -> data.put(key, value.data()));
    data.remove("");
    return data;
  }

  static Consumer<String> warnings(QuorateCommand quorate) {
    return text -> quorate.remark("Warning: " + TextTable.printable(text));
  }

  static CommandFailure refused(String reason) {
    return new CommandFailure(TextTable.printable(reason) + " Nothing was changed.");
  }
}
