package io.quorate.server.cli.recipe;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A folder in a working tree of Git.
 *
 * @param prefix the path of the folder in the repository; empty, or with a final slash
 * @param head the id of the commit; empty before the first one
 * @param remote the address of the origin without its scheme and login; empty if there is none
 */
record GitCheckout(
    Path top, Path folder, String prefix, String head, String subject, String remote) {
  /** Returns the top of the working tree that has a folder. */
  static Optional<Path> topOf(Path folder) {
    return Stream.iterate(folder, Objects::nonNull, Path::getParent)
        .filter(it -> Files.exists(it.resolve(".git")))
        .findFirst();
  }

  static GitCheckout of(Path top, Path folder) throws IOException, InterruptedException {
    GitCommands git = new GitCommands(folder);
    String[] head =
        git.text(
                "log",
                "-1",
                "--no-show-signature",
                "--format=%H%n%s",
                "--ignore-missing",
                "HEAD",
                "--")
            .split("\n", 2);
    return new GitCheckout(
        top,
        folder,
        git.text("rev-parse", "--show-prefix"),
        head[0],
        head.length > 1 ? head[1] : "",
        addressOf(git.text("config", "--default=", "--get", "remote.origin.url")));
  }

  /** Returns one text for the addresses of a repository over SSH and HTTPS, without a token. */
  static String addressOf(String url) {
    boolean hasScheme = url.matches("\\w[\\w+]*://.*");
    return url.replaceFirst("^\\w[\\w+]*://", "")
        .replaceFirst("^[^/]*@", "")
        .replaceFirst(hasScheme ? "^([^/:]*):\\d*/" : "^([^/:]*):/?", "$1/")
        .replaceFirst("[?#].*", "")
        .replaceFirst("(?<!/)/++$", "")
        .replaceFirst("/?\\.git$", "");
  }

  GitCommands git() {
    return new GitCommands(folder);
  }

  /** Returns the repository as its clones know it, and the folder in it. */
  LastApply.Source source() {
    return new LastApply.Source(remote.isEmpty() ? top.toString() : remote, prefix, head);
  }

  /** Returns whether an earlier apply came from this folder of this repository. */
  boolean continues(LastApply.Source earlier) throws IOException, InterruptedException {
    // A shallow clone lacks the earlier commit.
    return earlier.folder().equals(prefix)
        && ((!remote.isEmpty() && remote.equalsIgnoreCase(earlier.repository()))
            || git().hasCommit(earlier.commit()));
  }

  /**
   * Returns whether an earlier apply came from another hosted repository, even with this history.
   */
  boolean isCopyOf(LastApply.Source earlier) {
    return isHosted(remote)
        && isHosted(earlier.repository())
        && !remote.equalsIgnoreCase(earlier.repository());
  }

  /** A host has more than the one letter of a drive, and begins with neither a slash nor a dot. */
  private static boolean isHosted(String address) {
    return address.matches("\\w[\\w.-]+/.*");
  }

  /** Returns whether a commit of this branch has changed or removed a file of the folder. */
  boolean hasHad(String key) throws IOException, InterruptedException {
    return !git().text("--literal-pathspecs", "rev-list", "-1", "HEAD", "--", key).isEmpty();
  }

  /** Returns the state of each tracked file that differs from the commit, by its whole path. */
  Map<String, String> changes() throws IOException, InterruptedException {
    Map<String, String> states = new TreeMap<>();
    git()
        .forEach(
            line -> states.put(line.substring(3), line.substring(0, 2)),
            "status",
            "--porcelain",
            "-z",
            "--no-renames",
            "-uno",
            "--ignore-submodules=untracked");
    return states;
  }

  /** Returns the files and folders of the folder that Git neither tracks nor ignores. */
  List<String> untracked() throws IOException, InterruptedException {
    List<String> keys = new ArrayList<>();
    git()
        .forEach(
            keys::add,
            "ls-files",
            "-z",
            "-o",
            "--exclude-standard",
            "--directory",
            "--no-empty-directory");
    return keys;
  }

  /** Returns the ignored files and directories of the whole working tree. */
  List<Path> ignored() throws IOException, InterruptedException {
    List<Path> paths = new ArrayList<>();
    git()
        .forEach(
            line -> {
              if (line.startsWith("!! ")) {
                paths.add(top.resolve(line.substring(3)));
              }
            },
            "status",
            "--porcelain",
            "-z",
            "--no-renames",
            "-uall",
            "--ignored=matching");
    return paths;
  }

  /** Returns the submodules and the files of a sparse checkout that the folder lacks. */
  List<String> leftOut() throws IOException, InterruptedException {
    List<String> keys = new ArrayList<>();
    git()
        .forEach(
            line -> {
              String key = line.substring(line.indexOf('\t') + 1);
              if (line.startsWith(CommitFiles.SUBMODULE, 2)
                  ? !Files.exists(folder.resolve(key).resolve(".git"))
                  : line.startsWith("S") && !Files.exists(folder.resolve(key))) {
                keys.add(key);
              }
            },
            "ls-files",
            "-z",
            "-t",
            "-s");
    return keys;
  }

  /**
   * Returns the values of the trailers {@code Without-Evidence} of the commits that are new in this
   * release. If Git does not have the last released commit, only the newest one counts.
   */
  List<String> trailers(String released) throws IOException, InterruptedException {
    String last = released.replace(FolderContent.DIRTY, "");
    if (head.equals(last)) {
      return List.of();
    }
    String format = "--format=%(trailers:key=Without-Evidence,valueonly,unfold)";
    String range = git().hasCommit(last) ? last + "..HEAD" : "HEAD^!";
    return git().text("log", "--no-show-signature", format, range, "--").lines().toList();
  }
}
