package io.quorate.server.zookeeper.fourletter;

import io.quorate.data.internal.ServerStatus;
import io.quorate.server.config.FourLetterWord;
import io.quorate.server.config.ZooKeeperConfig;
import io.quorate.server.request.ServerView;
import io.quorate.server.transport.client.ServerInfo;

/** Returns the answers to the words. */
public final class Answers {
  /** The initial value in ZooKeeper. It has no effect here. */
  private static final long TRACE_MASK = 306;

  static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

  private final ServerInfo info;
  final ServerTexts texts;
  private volatile long traceMask = TRACE_MASK;

  public Answers(ServerInfo info) {
    this.info = info;
    texts = new ServerTexts(info);
  }

  /** Returns the answer to a word that is not allowed. */
  static Answer notAllowed(FourLetterWord word) {
    return Answer.of(word.text() + " is not executed because it is not in the whitelist.\n");
  }

  /** Read-only clients use {@code isro} to find a server that accepts writes. */
  boolean isAllowed(FourLetterWord word) {
    ZooKeeperConfig config = info.config().zooKeeper();
    return config.words().contains(word) || (word == FourLetterWord.ISRO && config.readOnlyMode());
  }

  long traceMask() {
    return traceMask;
  }

  /** Returns whether {@link #of} may take long, because it needs the disk or the system. */
  static boolean isSlow(FourLetterWord word) {
    return word == FourLetterWord.CONF
        || word == FourLetterWord.DIRS
        || word == FourLetterWord.MNTR;
  }

  /**
   * Returns the answer for one connection.
   *
   * @param argument the argument of {@code stmk}
   */
  Answer of(FourLetterWord word, long argument) {
    return switch (word) {
      case RUOK -> Answer.of("imok");
      case ISRO -> Answer.of((server, text) -> text.append(isro(server)));
      case ENVI -> Answer.of("Environment:\n" + SetupTexts.lines(SetupTexts.environment(info)));
      case GTMK -> Answer.of(String.valueOf(traceMask));
      case STMK -> {
        traceMask = argument;
        yield Answer.of(String.valueOf(argument));
      }
      case CONF ->
          whileServing(
              Answer.inTurn(
                  Answer.of(SetupTexts.lines(SetupTexts.settings(info))),
                  Answer.of((server, text) -> SetupTexts.membership(info, server, text))));
      case DIRS -> whileServing(Answer.of(SetupTexts.dirs(info)));
      case CONS ->
          whileServing(Answer.inTurn(new ConnectionTexts(ConnectionTexts::full), Answer.of("\n")));
      case STAT ->
          whileServing(
              Answer.inTurn(
                  Answer.of(texts::head),
                  Answer.of("Clients:\n"),
                  new ConnectionTexts(ConnectionTexts::brief),
                  Answer.of("\n"),
                  Answer.of(texts::figures)));
      case SRVR -> whileServing(Answer.of(texts::srvr));
      case MNTR -> whileServing(texts.mntr());
      case DUMP -> whileServing(DumpText.dump());
      case HASH -> whileServing(Answer.of(Answers::hash));
      case WCHS -> whileServing(Answer.of(WatchTexts::summary));
      case WCHP -> whileServing(WatchTexts.byPath());
      case WCHC -> whileServing(WatchTexts.byConnection());
      case CRST ->
          whileServing(
              Answer.of(
                  (server, text) -> {
                    server.resetConnections();
                    text.append("Connection stats reset.\n");
                  }));
      case SRST ->
          whileServing(
              Answer.of(
                  (server, text) -> {
                    server.resetTraffic();
                    text.append("Server stats reset.\n");
                  }));
    };
  }

  /** Checks before each page, because the server can lose its state between two pages. */
  private static Answer whileServing(Answer answer) {
    return (server, text) -> {
      if (server.service() == ServerView.Service.NONE) {
        text.append(NOT_SERVING).append('\n');
        return false;
      }
      return answer.next(server, text);
    };
  }

  private static String isro(ServerView server) {
    return switch (server.service()) {
      case ALL -> "rw";
      case READ_ONLY -> "ro";
      case NONE -> "null";
    };
  }

  private static void hash(ServerView server, StringBuilder text) {
    ServerStatus status = server.status();
    text.append(Long.toHexString(status.appliedZxid())).append(": ");
    text.append(Long.toUnsignedString(status.digest())).append('\n');
  }
}
