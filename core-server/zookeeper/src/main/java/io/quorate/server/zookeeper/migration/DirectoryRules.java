package io.quorate.server.zookeeper.migration;

import static io.quorate.server.zookeeper.migration.DirectoryFact.CONTAINER;
import static io.quorate.server.zookeeper.migration.DirectoryFact.FENCE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.FORMER;
import static io.quorate.server.zookeeper.migration.DirectoryFact.HIDDEN;
import static io.quorate.server.zookeeper.migration.DirectoryFact.HISTORY;
import static io.quorate.server.zookeeper.migration.DirectoryFact.LONE_MEMBER;
import static io.quorate.server.zookeeper.migration.DirectoryFact.MISSED;
import static io.quorate.server.zookeeper.migration.DirectoryFact.MISSING_DIRECTORY;
import static io.quorate.server.zookeeper.migration.DirectoryFact.MISSING_LOG;
import static io.quorate.server.zookeeper.migration.DirectoryFact.NOTED;
import static io.quorate.server.zookeeper.migration.DirectoryFact.NOTED_HISTORY;
import static io.quorate.server.zookeeper.migration.DirectoryFact.NO_NOTE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.OTHER_HOME;
import static io.quorate.server.zookeeper.migration.DirectoryFact.PURGEABLE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.SEVERAL;
import static io.quorate.server.zookeeper.migration.DirectoryFact.UNREADABLE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.UNWRITABLE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.ZOOKEEPER_DATA;
import static io.quorate.server.zookeeper.migration.DirectoryFact.ZOOKEEPER_DIR;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides whether a server may start on its directories. It must not begin a second history, or use
 * an outdated copy. Pure.
 */
public final class DirectoryRules {
  private static final String NO_ACCESS =
      """
      , so it cannot take over the data of ZooKeeper that may be there. Make its user the owner of the volume, or run the \
      container as the owner: user: "{OWNER}". In the chart, set volumePermissions.enabled. The volume must not be \
      read-only. If the data is elsewhere, name its place in ZOO_DATA_DIR.\
      """;

  private static final String USE_NOTED =
      " If the current data is there, use it: QUORATE_DATA_DIR={NOTED}. If it is in {DATA_DIR}, or"
          + " gone for good, delete {NOTE}.";

  private static final String NOTED_IS_EMPTY =
      "{DATA_DIR}: Expected the directory that this server used last, but it was {NOTED}, which has"
          + " no data now and may lack its disk."
          + USE_NOTED;

  /** The first rule that applies refuses the start. */
  private static final List<Rule> REFUSALS =
      List.of(
          when(UNREADABLE, CONTAINER).say("This server cannot read {UNREADABLE}" + NO_ACCESS),
          when(UNWRITABLE, CONTAINER).say("This server cannot write to {UNWRITABLE}" + NO_ACCESS),
          when(UNREADABLE)
              .unless(HISTORY)
              .say(
                  "This server cannot read {UNREADABLE}, which may have data. Check the user, the"
                      + " targets of links, and ProtectHome of the unit."),
          when(SEVERAL)
              .say(
                  "Expected the data of one server, but found data in each of {SEVERAL}. Name the"
                      + " right directories in ZOO_DATA_DIR and ZOO_DATA_LOG_DIR."),
          when(HIDDEN)
              .say(
                  "An anonymous volume hides {HIDDEN}, so this server cannot see whether it"
                      + " contains data. Mount the volume of {HIDDEN_VOLUME} at /data instead."),
          when(OTHER_HOME)
              .say(
                  "{OTHER_HOME}/quorate contains data of Quorate, and {ZOOKEEPER_DIR} contains data"
                      + " of ZooKeeper that was not imported. To continue with Quorate's data, set"
                      + " ZOO_DATA_DIR={OTHER_HOME}. To import, move {OTHER_HOME}/quorate away."),
          when(LONE_MEMBER)
              .unless(HISTORY)
              .say(
                  "{ZOOKEEPER_DIR} contains the data of a member of an ensemble, but no other"
                      + " servers are configured. List them in ZOO_SERVERS. To run a single server"
                      + " with this data, set ZOO_DATA_DIR={ZOOKEEPER_DIR}."),
          when(MISSED)
              .unless(HISTORY)
              .say(
                  "{MISSED} contains data of a server, but the zoo.cfg names {ZOOKEEPER_DIR}, which"
                      + " has none. Correct dataDir and dataLogDir. To begin without that data, set"
                      + " ZOO_DATA_DIR={ZOOKEEPER_DIR}."),
          when(FORMER)
              .unless(HISTORY)
              .say(
                  "{DATA_DIR}: Expected the data of this server, but found it in {FORMER}. If it is"
                      + " outdated, as after a hand-back, move it away. Otherwise run: mv -T"
                      + " {FORMER} {DATA_DIR}"),
          when(MISSING_LOG)
              .unless(HISTORY)
              .say(
                  "{MISSING_LOG}: Expected the log of ZooKeeper, but found none. Mount its disk. To"
                      + " begin without data, delete {ZOOKEEPER_DIR}/version-2."),
          when(NOTED, NOTED_HISTORY)
              .say(
                  "{DATA_DIR}: Expected the directory that this server used last, but it was"
                      + " {NOTED}."
                      + USE_NOTED),
          // Only a standby that has never taken over can get another directory.
          when(NOTED).unless(ZOOKEEPER_DATA).say(NOTED_IS_EMPTY),
          when(NOTED, FENCE).say(NOTED_IS_EMPTY),
          when(FORMER, NO_NOTE)
              .say(
                  "Both {DATA_DIR} and {FORMER} contain data. If the current data is in the second,"
                      + " use it: QUORATE_DATA_DIR={FORMER}. Otherwise move {FORMER} away."),
          when(MISSING_DIRECTORY)
              .unless(HISTORY, ZOOKEEPER_DATA, CONTAINER)
              .say(
                  "{MISSING_DIRECTORY}: Expected a directory of ZooKeeper, but found none. Mount"
                      + " its disk, or move it out of /tmp, which PrivateTmp of a unit hides. If it"
                      + " has never had data, create it."),
          when(PURGEABLE)
              .unless(HISTORY)
              .say(
                  "\"apt purge zookeeper\" would delete {DATA_DIR}. Set the variable"
                      + " QUORATE_DATA_DIR=/var/lib/quorate-zk/data. See \"As a service\" in"
                      + " docs/operations/migrate-from-zookeeper.md."));

  private static final List<Rule> WARNINGS =
      List.of(
          when(ZOOKEEPER_DIR)
              .unless(HISTORY, ZOOKEEPER_DATA, CONTAINER)
              .say(
                  "{ZOOKEEPER_DIR} has no data of ZooKeeper, and {DATA_DIR} has none of Quorate, so"
                      + " this server begins empty."),
          when(PURGEABLE)
              .say(
                  "\"apt purge zookeeper\" would delete the data in {DATA_DIR}. Stop this server,"
                      + " move that directory out of /var/lib/zookeeper, and set"
                      + " QUORATE_DATA_DIR."));

  private DirectoryRules() {}

  /** Returns why the server must not start; empty if it may. */
  public static Optional<String> refusal(Map<DirectoryFact, Object> facts) {
    return messages(REFUSALS, facts).findFirst();
  }

  public static List<String> warnings(Map<DirectoryFact, Object> facts) {
    return messages(WARNINGS, facts).toList();
  }

  private static Stream<String> messages(List<Rule> rules, Map<DirectoryFact, Object> facts) {
    return rules.stream()
        .filter(
            rule ->
                facts.keySet().containsAll(rule.present())
                    && Collections.disjoint(facts.keySet(), rule.absent()))
        .map(
            rule ->
                Pattern.compile("\\{(\\w+)}")
                    .matcher(rule.text())
                    .replaceAll(
                        name ->
                            Matcher.quoteReplacement(
                                String.valueOf(facts.get(DirectoryFact.valueOf(name.group(1)))))));
  }

  private static Rule when(DirectoryFact... present) {
    return new Rule(Set.of(present), Set.of(), "");
  }

  /**
   * @param text has the names of facts in braces, for their values
   */
  private record Rule(Set<DirectoryFact> present, Set<DirectoryFact> absent, String text) {
    Rule unless(DirectoryFact... facts) {
      return new Rule(present, Set.of(facts), text);
    }

    Rule say(String message) {
      return new Rule(present, absent, message);
    }
  }
}
