package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The state of a folder in Git.
 *
 * @param top the top of the working tree; the folder itself if it is in none
 * @param commit ends with -dirty if the folder can differ from it; empty without a commit
 * @param subject the first line of the commit's message; empty if the folder is dirty
 * @param ignored the ignored files and directories of the whole working tree
 */
record GitCheckout(Path top, String commit, String subject, List<Path> ignored) {
  static GitCheckout of(Path folder, Consumer<String> warn)
      throws IOException, InterruptedException {
    Path top = folder;
    while (top != null && !Files.exists(top.resolve(".git"))) {
      top = top.getParent();
    }
    if (top == null) {
      return new GitCheckout(folder, "", "", List.of());
    }
    try {
      List<Path> ignored =
          Stream.of(
                  git(top, "status --porcelain -z --no-renames -uall --ignored=matching")
                      .split("\0", -1))
              .filter(line -> line.startsWith("!! "))
              .map(line -> line.substring(3))
              .map(top::resolve)
              .toList();
      String[] head =
          git(folder, "log -1 --no-show-signature --format=%H%n%s --ignore-missing HEAD --")
              .split("\n", -1);
      if (head[0].isEmpty()) {
        return new GitCheckout(top, "", "", ignored);
      }
      // A link can lead to a changed file outside the folder.
      boolean isClean =
          !git(folder, "ls-files").isEmpty()
              && git(folder, "status --porcelain -uno").isEmpty()
              && git(folder, "ls-files -o --exclude-standard").isEmpty();
      return isClean
          ? new GitCheckout(top, head[0], head[1], ignored)
          : new GitCheckout(top, head[0] + "-dirty", "", ignored);
    } catch (IOException e) {
      if (hasIgnoreFile(top, folder)) {
        throw ConfigFolder.refused(
            "Cannot evaluate .gitignore: "
                + e.getMessage()
                + ". Install Git and check 'git status', or apply a copy from 'git archive'.");
      }
      warn.accept("The commit is unknown: " + e.getMessage());
      return new GitCheckout(top, "", "", List.of());
    }
  }

  /**
   * Returns the values of the trailers {@code Without-Evidence} of the commits that are new in this
   * release. If Git does not have the last released commit, only the newest one counts.
   */
  List<String> trailers(String released) throws InterruptedException {
    String last = released.replace("-dirty", "");
    if (!commit.matches("\\p{XDigit}++") || commit.equals(last)) {
      return List.of();
    }
    String log =
        "log --no-show-signature --format=%(trailers:key=Without-Evidence,valueonly,unfold) ";
    try {
      boolean isKnown =
          last.matches("\\p{XDigit}{40,64}")
              && !git(top, "rev-list -1 --ignore-missing " + last + " --").isEmpty();
      return git(top, log + (isKnown ? last + "..HEAD" : "-1 HEAD") + " --").lines().toList();
    } catch (IOException e) {
      throw ConfigFolder.refused("Cannot read the commit messages: " + e.getMessage() + ".");
    }
  }

  /** A folder that is ignored as a whole comes from a build, so its own files count. */
  boolean ignores(Path file, Path folder) {
    return ignored.stream()
        .anyMatch(it -> file.startsWith(it) && !(folder.startsWith(it) && file.startsWith(folder)));
  }

  private static boolean hasIgnoreFile(Path top, Path folder) throws IOException {
    try (Stream<Path> below = Files.walk(folder)) {
      Stream<Path> above =
          Stream.iterate(folder, it -> it != null && it.startsWith(top), Path::getParent);
      return Stream.concat(above, below).anyMatch(it -> Files.exists(it.resolve(".gitignore")));
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static String git(Path folder, String arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("git", "--no-optional-locks", "-c", "core.fsmonitor=false"));
    command.addAll(List.of(arguments.split(" ", -1)));
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    // In a Git hook, these can name another repository.
    List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE").forEach(builder.environment()::remove);
    Process git = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try (InputStream out = git.getInputStream()) {
      String text = new String(out.readAllBytes(), UTF_8);
      if (git.waitFor() != 0) {
        throw new IOException("'git " + arguments + "' failed in " + folder);
      }
      return text;
    } finally {
      git.destroy();
    }
  }
}
