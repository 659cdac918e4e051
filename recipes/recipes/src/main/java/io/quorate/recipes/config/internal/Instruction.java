package io.quorate.recipes.config.internal;

import io.quorate.client.Znode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.Parents;
import io.quorate.recipes.internal.RecipePaths;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The driver's instruction to the readers of one value.
 *
 * @param nonce only the clients that may read a changed value know it
 * @param index the position of the value in the release
 * @param base the version that the candidate replaces, see {@link #versionOf}
 * @param round rises whenever the driver wants fresh answers
 * @param chosen the sessions that shall use the candidate. Each reader is listed at one value only
 */
public record Instruction(
    String nonce, int index, long base, boolean staged, Step step, int round, List<Long> chosen) {
  public static final Codec<Instruction> CODEC = RolloutZnodes.json(Instruction.class);

  public enum Step {
    /** Check the candidate. */
    ASK,
    /** Use the candidate, if you are chosen. */
    TRY,
    /** Check the candidate. The driver stores it unless a reader refuses. */
    DECIDE,
    /** Report the result of the stored release. */
    STORED
  }

  public Instruction {
    Objects.requireNonNull(nonce, "nonce");
    Objects.requireNonNull(step, "step");
    chosen = List.copyOf(chosen);
  }

  boolean stored() {
    return step == Step.STORED;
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
