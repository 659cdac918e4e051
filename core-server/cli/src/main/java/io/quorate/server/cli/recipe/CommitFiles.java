package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.cli.io.LimitedInput;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads a folder from a commit, with its submodules and the targets of its links. The files of the
 * working tree play no part.
 */
final class CommitFiles {
  static final String SUBMODULE = "160000";
  private static final String LINK = "120000";

  /** The limit of Linux. */
  private static final int LINKS_MAX = 40;

  /**
   * A commit of the repository or of a submodule.
   *
   * @param prefix the path of its top in the outermost repository; empty, or with a final slash
   */
  private record Tree(Path top, String commit, String prefix) {}

  /** A line of {@code git ls-tree}, whose path begins at the top of its tree. */
  private record Entry(Tree tree, String mode, String id, long size, String path) {
    static Entry parse(Tree tree, String line) {
      int tab = line.indexOf('\t');
      String[] fields = line.substring(0, tab).split(" +", -1);
      if (fields[3].equals("BAD")) {
        throw ConfigFolder.refused("Git lacks " + line.substring(tab + 1) + ". Run 'git fsck'.");
      }
      long size = fields[3].equals("-") ? 0 : Long.parseLong(fields[3]);
      return new Entry(tree, fields[0], fields[2], size, line.substring(tab + 1));
    }

    String wholePath() {
      return tree.prefix() + path;
    }
  }

  private final GitCheckout checkout;
  private final Predicate<String> includes;
  private final FolderContent.Collector collector = new FolderContent.Collector();
  private final Tree outermost;
  private final Map<String, Entry> filesByKey = new TreeMap<>();

  /** The whole paths of the files, links and submodules that the values come from. */
  private final Set<String> sources = new HashSet<>();

  private final Set<String> publicKeys = new HashSet<>();

  CommitFiles(GitCheckout checkout, Predicate<String> includes) {
    this.checkout = checkout;
    this.includes = includes;
    this.outermost = new Tree(checkout.top(), checkout.head(), "");
  }

  /** Finds the files. Returns false if the commit does not have the folder. */
  boolean list() throws IOException, InterruptedException {
    return add(outermost, checkout.prefix().replaceFirst("/$", ""), "", 0);
  }

  /** Returns whether the values depend on a path of the repository. */
  boolean dependsOn(String path) {
    return sources.contains(path);
  }

  /**
   * Adds a file, or all files of a folder. Returns false if the tree has neither.
   *
   * @param key that of the path
   * @param links how many links have led here
   */
  private boolean add(Tree tree, String path, String key, int links)
      throws IOException, InterruptedException {
    Map<String, Entry> indirect = new TreeMap<>();
    AtomicBoolean exists = new AtomicBoolean();
    Consumer<Entry> visit =
        entry -> {
          if (entry.path().endsWith(".pub")) {
            publicKeys.add(entry.wholePath());
          }
          if (!path.isEmpty() && !(entry.path() + "/").startsWith(path + "/")) {
            return;
          }
          exists.set(true);
          String below = entry.path().substring(path.length()).replaceFirst("^/", "");
          String own = key.isEmpty() || below.isEmpty() ? key + below : key + "/" + below;
          if (own.isEmpty() || includes.test(own)) {
            boolean isFile = !entry.mode().equals(LINK) && !entry.mode().equals(SUBMODULE);
            collector.announce(own, entry.size(), isFile);
            sources.add(entry.wholePath());
            (isFile ? filesByKey : indirect).put(own, entry);
          }
        };
    listTree(tree, visit, path.isEmpty() ? List.of("-r") : List.of("-r", path, path + ".pub"));
    for (Map.Entry<String, Entry> each : indirect.entrySet()) {
      if (each.getValue().mode().equals(LINK)) {
        follow(each.getValue(), each.getKey(), links + 1);
      } else {
        var unused = add(submodule(each.getValue()), "", each.getKey(), links);
      }
    }
    return exists.get() || addFromSubmodule(tree, path, key, links);
  }

  private boolean addFromSubmodule(Tree tree, String path, String key, int links)
      throws IOException, InterruptedException {
    for (int end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1)) {
      List<Entry> found = new ArrayList<>();
      listTree(tree, found::add, List.of("-d", path.substring(0, end)));
      if (found.size() == 1 && found.get(0).mode().equals(SUBMODULE)) {
        sources.add(found.get(0).wholePath());
        return add(submodule(found.get(0)), path.substring(end + 1), key, links);
      }
    }
    return false;
  }

  /**
   * @param request an option, and then paths
   */
  private static void listTree(Tree tree, Consumer<Entry> action, List<String> request)
      throws IOException, InterruptedException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--literal-pathspecs", "ls-tree", "-z", "-l", request.get(0), tree.commit(), "--"));
    arguments.addAll(request.subList(1, request.size()));
    new GitCommands(tree.top())
        .forEach(line -> action.accept(Entry.parse(tree, line)), arguments.toArray(String[]::new));
  }

  private static Tree submodule(Entry entry) throws IOException, InterruptedException {
    Path top = entry.tree().top().resolve(entry.path());
    if (!Files.exists(top.resolve(".git")) || !new GitCommands(top).hasCommit(entry.id())) {
      throw ConfigFolder.refused(
          "The checkout lacks the submodule %s. Run 'git submodule update --init --recursive', or leave it out with --exclude."
              .formatted(entry.wholePath()));
    }
    return new Tree(top, entry.id(), entry.wholePath() + "/");
  }

  private void follow(Entry link, String key, int links) throws IOException, InterruptedException {
    String text = new GitCommands(link.tree().top()).text("cat-file", "blob", link.id());
    Path target = Path.of(link.wholePath()).resolveSibling(text).normalize();
    String path = target.toString().replace(File.separatorChar, '/');
    if (text.startsWith("/") || target.isAbsolute() || target.startsWith("..")) {
      throw ConfigFolder.refused(
          key + " is a link that leaves the files of " + checkout.top() + ".");
    }
    if (links > LINKS_MAX || path.isEmpty() || link.wholePath().startsWith(path + "/")) {
      throw ConfigFolder.refused(key + " is a link to a folder that contains it.");
    }
    if (ConfigFolder.isHidden(Path.of(checkout.prefix()).relativize(target))
        || !add(outermost, path, key, links)) {
      throw ConfigFolder.refused(key + " is a link to a hidden file, or to none of the commit.");
    }
  }

  /** Returns the data of the listed files by key. */
  SortedMap<String, byte[]> read() throws IOException, InterruptedException {
    for (Tree tree : filesByKey.values().stream().map(Entry::tree).distinct().toList()) {
      GitCommands git = new GitCommands(tree.top());
      Map<String, Entry> own = new TreeMap<>(filesByKey);
      own.values().removeIf(it -> !it.tree().equals(tree));
      Set<String> filtered = new HashSet<>();
      git.forEach(filtered::add, "ls-files", "-z", "--", ".", ":(exclude,attr:!filter)");
      Map<String, byte[]> blobs =
          git.run((output, input) -> readBlobs(own.values(), output, input), "cat-file", "--batch");
      for (Map.Entry<String, Entry> file : own.entrySet()) {
        Entry entry = file.getValue();
        // The commit has only a pointer or a ciphertext of a file with a filter.
        byte[] data =
            filtered.contains(entry.path())
                ? git.run(
                    (output, input) -> LimitedInput.read(output, file.getKey()),
                    "cat-file",
                    "--filters",
                    "--path=" + entry.path(),
                    entry.id())
                : Objects.requireNonNull(blobs.get(entry.id()));
        collector.add(file.getKey(), data, publicKeys.contains(entry.wholePath() + ".pub"));
      }
    }
    return collector.files;
  }

  private static Map<String, byte[]> readBlobs(
      Collection<Entry> entries, InputStream output, OutputStream input) throws IOException {
    Map<String, byte[]> blobs = new HashMap<>();
    for (Entry entry : entries) {
      input.write((entry.id() + "\n").getBytes(UTF_8));
      input.flush();
      String expected = entry.id() + " blob " + entry.size();
      StringBuilder header = new StringBuilder();
      for (int next = output.read(); next >= 0 && next != '\n'; next = output.read()) {
        header.append((char) next);
      }
      byte[] data = expected.contentEquals(header) ? output.readNBytes((int) entry.size()) : null;
      if (data == null || output.read() != '\n') {
        throw new IOException("it has not returned " + entry.path());
      }
      blobs.put(entry.id(), data);
    }
    return blobs;
  }
}
