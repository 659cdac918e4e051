package io.quorate.server.zookeeper.fourletter;

import io.quorate.server.config.FourLetterWord;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of ZooKeeper's AdminServer that only read. The name of a constant, in lower case, is
 * the primary name of its command.
 */
enum AdminCommand {
  CONFIGURATION(FourLetterWord.CONF, "conf", "config"),
  CONNECTIONS(FourLetterWord.CONS, "cons"),
  DIRS(FourLetterWord.DIRS),
  DUMP(FourLetterWord.DUMP),
  ENVIRONMENT(FourLetterWord.ENVI, "env", "envi"),
  GET_TRACE_MASK(FourLetterWord.GTMK, "gtmk"),
  HASH(FourLetterWord.HASH),
  INITIAL_CONFIGURATION(FourLetterWord.CONF, "icfg"),
  IS_READ_ONLY(FourLetterWord.ISRO, "isro"),
  LAST_SNAPSHOT(FourLetterWord.SRVR, "lsnp"),
  LEADER(FourLetterWord.SRVR, "lead"),
  MONITOR(FourLetterWord.MNTR, "mntr"),
  OBSERVERS(FourLetterWord.SRVR, "obsr"),
  RUOK(FourLetterWord.RUOK),
  SERVER_STATS(FourLetterWord.SRVR, "srvr"),
  STATS(FourLetterWord.STAT, "stat"),
  SYSTEM_PROPERTIES(FourLetterWord.ENVI, "sysp"),
  VOTING_VIEW(FourLetterWord.CONF),
  WATCH_SUMMARY(FourLetterWord.WCHS, "wchs"),
  WATCHES(FourLetterWord.WCHC, "wchc"),
  WATCHES_BY_PATH(FourLetterWord.WCHP, "wchp"),
  ZABSTATE(FourLetterWord.SRVR);

  /** The word that shows the same kind of data. It decides who may read the answer. */
  final FourLetterWord word;

  @SuppressWarnings("ImmutableEnumChecker") // from List.of
  private final List<String> aliases;

  AdminCommand(FourLetterWord word, String... aliases) {
    this.word = word;
    this.aliases = List.of(aliases);
  }

  String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the command with this name or alias; null if there is none. */
  static @Nullable AdminCommand named(String name) {
    return Stream.of(values())
        .filter(command -> command.text().equals(name) || command.aliases.contains(name))
        .findFirst()
        .orElse(null);
  }

  /** Returns whether the answer is an error while the server serves no clients. */
  boolean needsService() {
    return word != FourLetterWord.ENVI && this != GET_TRACE_MASK && this != ZABSTATE;
  }

  /** Returns whether the answer needs the disk or the system. */
  boolean isSlow() {
    return Answers.isSlow(word) || this == SERVER_STATS || this == STATS;
  }
}
