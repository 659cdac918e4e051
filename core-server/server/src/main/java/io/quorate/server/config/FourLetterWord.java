package io.quorate.server.config;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** ZooKeeper's commands for operators and monitors. Each is sent as four letters. */
public enum FourLetterWord {
  /** Configuration of the server. */
  CONF,
  /** The connections with their statistics. */
  CONS,
  /** Resets the statistics of each connection. */
  CRST,
  /** Sizes of the log and the snapshots. */
  DIRS,
  /** Sessions with their ephemeral znodes, and connections. */
  DUMP,
  /** Operating system and JVM. */
  ENVI,
  /** The trace mask. */
  GTMK,
  /** Digest of the state. */
  HASH,
  /** Whether the server is read-only. */
  ISRO,
  /** Figures for monitors. */
  MNTR,
  /** Whether the process answers. */
  RUOK,
  /** Version, role and statistics of the server. */
  SRVR,
  /** Resets the statistics of the server. */
  SRST,
  /** {@link #SRVR} with the connections. */
  STAT,
  /** Sets the trace mask. */
  STMK,
  /** The watched paths of each session. */
  WCHC,
  /** The sessions that watch each path. */
  WCHP,
  /** The number of watches. */
  WCHS;

  /** The letters that are sent. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the role that the word needs; see {@link ServerConfig#grants}. */
  public UserRole role() {
    return switch (this) {
      // Probes and read-only clients send these, which show no more than /live and /ready.
      case RUOK, ISRO -> UserRole.NONE;
      case CONF, CONS, DIRS, ENVI, GTMK, HASH, MNTR, SRVR, STAT, WCHS -> UserRole.VIEWER;
      // These show paths regardless of their access control lists, or change the server.
      case DUMP, WCHC, WCHP, CRST, SRST, STMK -> UserRole.OPERATOR;
    };
  }

  /** Returns the word with these letters; null if there is none. */
  public static @Nullable FourLetterWord of(String text) {
    return Stream.of(values()).filter(word -> word.text().equals(text)).findFirst().orElse(null);
  }

  /**
   * Parses several words that commas separate, {@code *} for all, or {@code none}; {@link
   * IllegalArgumentException} if one is unknown.
   */
  static Set<FourLetterWord> parseAll(String text) {
    if (text.equals("*")) {
      return all();
    }
    Set<FourLetterWord> words = EnumSet.noneOf(FourLetterWord.class);
    for (String each : text.equals("none") ? new String[0] : text.split(",", -1)) {
      FourLetterWord word = of(each.strip());
      if (word == null) {
        throw new IllegalArgumentException("no such word: " + each);
      }
      words.add(word);
    }
    return words;
  }

  /** A text for {@link #parseAll}. */
  static String print(Set<?> words) {
    return words.isEmpty()
        ? "none"
        : Stream.of(values())
            .filter(words::contains)
            .map(FourLetterWord::text)
            .collect(Collectors.joining(", "));
  }

  /** All of them. */
  public static Set<FourLetterWord> all() {
    return EnumSet.allOf(FourLetterWord.class);
  }
}
