package io.quorate.recipes.internal.status;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.RolloutStatus;
import java.util.List;
import java.util.Locale;

/** A {@link RolloutStatus} with texts for its ids and constants. */
public record RolloutView(
    String id,
    String message,
    List<String> paths,
    List<String> stages,
    int stage,
    String phase,
    String outcome,
    String reason,
    List<Mark> processes,
    List<String> unprovenKeys,
    List<String> unvalidatedKeys,
    List<String> unknownKeys,
    List<String> lines) {
  public record Mark(
      String sessionId, String name, String application, String state, String reason) {}

  public static RolloutView of(RolloutStatus status) {
    return new RolloutView(
        status.id(),
        status.message(),
        status.paths(),
        status.stages(),
        status.stage(),
        word(status.phase()),
        word(status.outcome()),
        status.reason(),
        status.processes().stream()
            .map(
                it ->
                    new Mark(
                        Zxid.format(it.session()),
                        it.name(),
                        it.application(),
                        word(it.state()),
                        it.reason()))
            .toList(),
        status.unprovenKeys(),
        status.unvalidatedKeys(),
        status.unknownKeys(),
        status.lines());
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
