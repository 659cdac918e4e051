package io.quorate.recipes.config.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.Protection;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of the {@link Stages} of a policy. It is the note of a {@link Protection}.
 *
 * @param observation in ISO 8601
 * @param identities null in the policies of builds without this option, which count all answers
 */
public record StoredPolicy(
    List<String> steps,
    String observation,
    boolean needsApproval,
    @Nullable List<String> identities) {
  private static final StoredJson<StoredPolicy> JSON =
      new StoredJson<>(
          new StoredFormat(
              "The policy of",
              1,
              "If a newer build has written it, upgrade this process. Otherwise replace or remove"
                  + " it with 'quorate config policy PATH'."),
          StoredPolicy.class);

  public StoredPolicy {
    var unused = stagesOf(steps, observation, needsApproval, identities);
  }

  private static Stages stagesOf(
      List<String> steps,
      String observation,
      boolean needsApproval,
      @Nullable List<String> identities) {
    try {
      return new Stages(
          steps,
          Duration.parse(observation),
          needsApproval,
          Objects.requireNonNullElse(identities, List.of()));
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "Expected an observation such as PT30S, found '" + observation + "'.", e);
    }
  }

  /**
   * Reads the data of a protection.
   *
   * @param path the path that has the policy, for the message of a refusal
   * @throws UnreadableRecordException if the policy is damaged or has a newer version
   */
  public static Stages decode(String path, byte @Nullable [] protection) {
    StoredPolicy it = JSON.decode(path, noteOf(protection));
    return stagesOf(it.steps, it.observation, it.needsApproval, it.identities);
  }

  /**
   * Returns the data of the protection that stands for a policy.
   *
   * @param replaced the data of the present protection; null if there is none. Its unknown fields
   *     stay, unless it cannot be read at all
   */
  public static byte[] encode(Stages stages, boolean coversAll, byte @Nullable [] replaced) {
    StoredPolicy next =
        new StoredPolicy(
            stages.steps(),
            stages.observation().toString(),
            stages.needsApproval(),
            stages.identities());
    byte[] note;
    try {
      note = replaced == null ? JSON.encode(next) : JSON.rewrite("", noteOf(replaced), next);
    } catch (UnreadableRecordException e) {
      note = JSON.encode(next); // This is how an operator repairs a policy.
    }
    return new Protection(coversAll, ReleaseLabel.UNDER_POLICY, new String(note, UTF_8)).encode();
  }

  private static byte[] noteOf(byte @Nullable [] protection) {
    return Protection.decode(protection).note().getBytes(UTF_8);
  }
}
