package io.quorate.samples.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of one commit. */
record Checkout(Path root) {
  static final Checkout CURRENT = new Checkout(Path.of("..", "..").toAbsolutePath().normalize());

  private static final Pattern LINK = Pattern.compile("\\]\\((\\S+\\.md)\\)");

  static Checkout older() {
    String directory = System.getProperty("quorate.olderBuild", "");
    if (directory.isEmpty()) {
      throw new IllegalStateException(
          "Expected the older build. Add -Dquorate.olderBuild=\"$(samples/bin/dev older-build)\".");
    }
    return new Checkout(Path.of(directory));
  }

  String read(String file) {
    try {
      return Files.readString(root.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Page page(String name) {
    return new Page(name, read(name));
  }

  /** Returns the README, and the pages that the table of contents lists before the internals. */
  List<Page> userPages() {
    String contents = read("docs/README.md");
    Stream<String> listed =
        LINK.matcher(contents.substring(0, contents.indexOf("## Internals")))
            .results()
            .map(link -> Path.of("docs", link.group(1)).normalize().toString())
            .filter(name -> !name.equals("CHANGELOG.md"));
    return Stream.concat(Stream.of("README.md"), listed).map(this::page).toList();
  }

  /** Returns the files in a folder and below it. */
  List<Path> files(String folder) {
    try (Stream<Path> all = Files.walk(root.resolve(folder))) {
      return all.filter(Files::isRegularFile).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
