package io.quorate.recipes.internal.process;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.internal.ClientSpi;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Passes the terms of this process from its elections to its registrations. Thread-safe. */
public final class Announcements {
  /** Begins the name of the attribute that has the token of a term. The election's path follows. */
  public static final String ATTRIBUTE = "leader:";

  /** The longest time for which the callers can delay the end of a term. */
  public static final Duration PATIENCE = Duration.ofSeconds(1);

  /** A place in which callers look for the leader of one election. */
  public interface Board {
    void show(long token);

    /** Completes when the callers have stopped calling this process as their leader. */
    CompletableFuture<?> clear();
  }

  private final ClientSpi spi;
  private final Map<String, Long> tokens = new HashMap<>();
  private final Map<Board, String> boards = new LinkedHashMap<>();

  private Announcements(ClientSpi spi) {
    this.spi = spi;
  }

  public static Announcements of(QuorateClient client) {
    ClientSpi spi = client.spi().forRecipes().spi();
    return spi.shared(Announcements.class, () -> new Announcements(spi));
  }

  public synchronized Subscription add(String election, Board board) {
    boards.put(board, election);
    Optional.ofNullable(tokens.get(election)).ifPresent(board::show);
    return () -> remove(board);
  }

  private synchronized void remove(Board board) {
    boards.remove(board);
  }

  public synchronized void begin(String election, long token) {
    tokens.put(election, token);
    boardsOf(election).forEach(board -> board.show(token));
  }

  /** Completes when the callers have seen the end of the term, or after {@link #PATIENCE}. */
  public synchronized CompletableFuture<?> end(String election, long token) {
    List<Board> showing = tokens.remove(election, token) ? boardsOf(election) : List.of();
    CompletableFuture<Void> cleared =
        CompletableFuture.allOf(
            showing.stream().map(Board::clear).toArray(CompletableFuture[]::new));
    if (!cleared.isDone()) {
      spi.schedule(PATIENCE, () -> cleared.complete(null));
    }
    return cleared;
  }

  private List<Board> boardsOf(String election) {
    return boards.keySet().stream().filter(it -> election.equals(boards.get(it))).toList();
  }
}
