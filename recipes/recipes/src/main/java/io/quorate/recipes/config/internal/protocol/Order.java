package io.quorate.recipes.config.internal.protocol;

import io.quorate.client.Znode;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.internal.stored.RecordCodec;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The writer's instruction to the readers of one value.
 *
 * @param nonce only the clients that may read a changed value know it
 * @param index the position of the value in the release
 * @param base the version that the candidate replaces, see {@link #versionOf}
 * @param round rises whenever the writer wants fresh answers
 * @param audience the processes that the step addresses, or else those that use the candidate
 * @param starts the trials by a restart
 */
public record Order(
    String nonce,
    int index,
    long base,
    boolean staged,
    Step step,
    int round,
    Audience audience,
    Starts starts) {
  public static final RecordCodec<Order> CODEC =
      new StoredJson<>(
          new StoredFormat(
              "The order of a rollout of", 1, "Abort that rollout with 'quorate config abort'."),
          Order.class);

  /** What the readers shall do. */
  public enum Step {
    /** The audience shows that it is alive. Nobody checks the candidate yet. */
    CALL,
    /** The audience checks the candidate, which could end its process. */
    FIRST,
    /** All check the candidate and answer. The audience uses it. */
    ASK,
    /** The audience uses the candidate and answers. A process that starts can claim it. */
    TRY,
    /** As {@link #ASK}. The writer then stores the release, unless an answer forbids that. */
    DECIDE,
    /** All report the result of the stored release. */
    STORED,
    /** All return to the stored values. */
    WITHDRAW
  }

  /**
   * Some processes.
   *
   * @param upTo all sessions up to this id belong to it too. Ids rise, so a process that the
   *     candidate has ended does not get it again after its restart
   */
  public record Audience(List<Long> sessions, long upTo) {
    public Audience {
      sessions = List.copyOf(sessions);
    }

    /** A read-only session, as during a full disk, has a small id and cannot report. */
    public boolean covers(long session) {
      return session <= upTo && Zxid.epoch(session) != 0;
    }
  }

  /**
   * The starts that may use the candidate.
   *
   * @param applications in the step {@code TRY}, those that have one start to give away. In the
   *     step {@code STORED}, those that have needed one
   * @param tickets the sessions whose claims the writer has granted, unless their starts have
   *     failed
   * @param graceMillis how long the health checks of such a start may fail
   */
  public record Starts(List<String> applications, List<Long> tickets, long graceMillis) {
    public Starts {
      applications = List.copyOf(applications);
      tickets = List.copyOf(tickets);
    }
  }

  public Order {
    Objects.requireNonNull(nonce, "nonce");
    Objects.requireNonNull(step, "step");
    Objects.requireNonNull(audience, "audience");
    Objects.requireNonNull(starts, "starts");
  }

  /** Returns the proof that a session has read the nonce. A copy is useless to other sessions. */
  public static String proof(String nonce, long session) {
    return RecipePaths.sha256(nonce + "/" + session).substring(0, 24);
  }

  /** Returns 0 for a znode that may be a folder, because folders come and go by themselves. */
  public static long versionOf(@Nullable Znode value) {
    return value == null || Parents.isUnwritten(value.stat()) ? 0 : value.stat().mzxid();
  }
}
