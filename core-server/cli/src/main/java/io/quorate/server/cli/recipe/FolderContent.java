package io.quorate.server.cli.recipe;

import io.quorate.server.cli.io.LimitedInput;
import io.quorate.text.SavedText;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The files of one {@code config apply}.
 *
 * @param files the data by key
 * @param git null outside of a working tree
 * @param isCommit whether the files are exactly those of the commit
 */
record FolderContent(SortedMap<String, byte[]> files, @Nullable GitCheckout git, boolean isCommit) {
  /** Ends the commit of a release whose files can differ from it. */
  static final String DIRTY = "-dirty";

  String commit() {
    return git == null || git.head().isEmpty() ? "" : git.head() + (isCommit ? "" : DIRTY);
  }

  String subject() {
    return git != null && isCommit ? git.subject() : "";
  }

  LastApply.Source source() {
    return git == null ? LastApply.Source.UNKNOWN : git.source();
  }

  /** Collects the files. It refuses a folder beyond the limits before a file is read. */
  static final class Collector {
    /** The list of the applied values must fit into each release. */
    private static final int FILES_MAX = 10_000;

    /** Far more than fits into a release. It protects the heap from a wrong folder. */
    private static final int BYTES_MAX = 16 << 20;

    final SortedMap<String, byte[]> files = new TreeMap<>();
    private int count;
    private long bytes;

    /** Counts a file, a link or a folder that will be read. */
    void announce(String key, long size, boolean isFile) {
      LimitedInput.requireFit(key, size);
      count += isFile ? 1 : 0;
      bytes += key.length() + size;
      if (count > FILES_MAX || bytes > BYTES_MAX) {
        throw ConfigFolder.refused(
            "The folder is too large at %s. The limits are %d files and 16 MiB. Use --exclude for other files."
                .formatted(key, FILES_MAX));
      }
    }

    /**
     * @param hasPublicKey whether a file with the further extension {@code .pub} lies beside it
     */
    void add(String key, byte[] data, boolean hasPublicKey) {
      String text = SavedText.decode(data).strip();
      if (hasPublicKey || isPrivateKey(text)) {
        throw ConfigFolder.refused(key + " looks like a private key. Move it out of the folder.");
      }
      if (text.startsWith("version https://git-lfs.github.com/spec/")) {
        throw ConfigFolder.refused(key + " is only a pointer of Git LFS. Run 'git lfs install'.");
      }
      files.put(key, data);
    }

    /** Recognises a JSON Web Key, as {@code config keygen} writes it, and PEM. */
    private static boolean isPrivateKey(String text) {
      return (text.startsWith("{") && text.contains("\"kty\"") && text.contains("\"d\""))
          || text.lines()
              .anyMatch(it -> it.startsWith("-----BEGIN ") && it.contains("PRIVATE KEY"));
    }
  }
}
