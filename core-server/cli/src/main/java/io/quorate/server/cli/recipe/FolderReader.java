package io.quorate.server.cli.recipe;

import io.quorate.recipes.config.internal.protocol.Texts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides where the files of an apply come from. In Git, that is the commit, unless the folder is
 * the ignored output of a build.
 *
 * @param includes whether a key is configuration
 * @param takesUncommitted whether the user wants the files on the disk
 */
record FolderReader(
    Path folder, Predicate<String> includes, boolean takesUncommitted, Consumer<String> warn) {
  private static final String OR_UNCOMMITTED =
      ", or release the files on the disk with --uncommitted.";

  FolderContent read() throws IOException, InterruptedException {
    Path top = GitCheckout.topOf(folder).orElse(null);
    if (top == null) {
      return withoutGit(folder);
    }
    GitCheckout git;
    try {
      git = GitCheckout.of(top, folder);
    } catch (IOException e) {
      boolean canDoWithout = !hasIgnoreFile(top) && !Files.exists(top.resolve(".gitmodules"));
      if (!takesUncommitted || !canDoWithout) {
        throw ConfigFolder.refused(
            "Cannot ask Git for the commit: %s. Check that Git is installed, and that 'git status' works%s"
                .formatted(e.getMessage(), canDoWithout ? OR_UNCOMMITTED : "."));
      }
      return withoutGit(top);
    }
    if (takesUncommitted || git.head().isEmpty()) {
      return fromDisk(git, git.ignored());
    }
    CommitFiles files = new CommitFiles(git, includes);
    if (files.list()) {
      compareWithDisk(git, files);
      return new FolderContent(files.read(), git, true);
    }
    List<Path> ignored = git.ignored();
    if (ignored.stream().noneMatch(folder::startsWith)) {
      throw ConfigFolder.refused(
          "The commit has no file in " + folder + ". Commit the folder" + OR_UNCOMMITTED);
    }
    return fromDisk(git, ignored);
  }

  private FolderContent withoutGit(Path top) throws IOException {
    return new FolderContent(
        new WorkingFiles(folder, top, List.of(), includes).read(), null, false);
  }

  private FolderContent fromDisk(GitCheckout git, List<Path> ignored)
      throws IOException, InterruptedException {
    List<String> lacking = git.leftOut().stream().filter(includes).toList();
    if (!lacking.isEmpty()) {
      throw ConfigFolder.refused(
          "The checkout lacks %s. Check out its submodules and all its files, or use --exclude."
              .formatted(Texts.list(lacking)));
    }
    return new FolderContent(
        new WorkingFiles(folder, git.top(), ignored, includes).read(), git, false);
  }

  /** An author who has edited a file does not expect the release to have its old content. */
  private void compareWithDisk(GitCheckout git, CommitFiles files)
      throws IOException, InterruptedException {
    List<String> edited = new ArrayList<>();
    List<String> absent = new ArrayList<>();
    git.changes()
        .forEach(
            (path, state) -> {
              if (files.dependsOn(path)
                  || (path.startsWith(git.prefix())
                      && includes.test(path.substring(git.prefix().length())))) {
                (state.equals(" D") ? absent : edited).add(path);
              }
            });
    if (!edited.isEmpty()) {
      throw ConfigFolder.refused(
          "These files differ from the commit: "
              + Texts.list(edited)
              + ". Commit them"
              + OR_UNCOMMITTED);
    }
    if (!absent.isEmpty()) {
      warn.accept(
          "The release keeps these files, because the commit has them: "
              + Texts.list(absent)
              + ".");
    }
    List<String> untracked =
        git.untracked().stream().filter(it -> includes.test(it.replaceFirst("/$", ""))).toList();
    if (!untracked.isEmpty()) {
      warn.accept(
          "The release lacks these files, because they are not committed: "
              + Texts.list(untracked)
              + ".");
    }
  }

  private boolean hasIgnoreFile(Path top) throws IOException {
    try (Stream<Path> below = Files.walk(folder)) {
      Stream<Path> above =
          Stream.iterate(folder, it -> it != null && it.startsWith(top), Path::getParent);
      return Stream.concat(above, below).anyMatch(it -> Files.exists(it.resolve(".gitignore")));
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
