package io.quorate.recipes.internal.status;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.ReaderStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A {@link ReaderStatus} with texts for its ids and constants. */
public record ReaderView(
    String path,
    String sessionId,
    String name,
    String application,
    Map<String, String> labels,
    long release,
    String state,
    String reason,
    List<String> unprovenKeys,
    String rollout) {
  public static ReaderView of(ReaderStatus it) {
    return new ReaderView(
        it.path(),
        Zxid.format(it.session()),
        it.name(),
        it.application(),
        new TreeMap<>(it.labels()),
        it.release(),
        RolloutView.word(it.state()),
        it.reason(),
        it.unprovenKeys(),
        it.rollout());
  }

  public boolean rejects() {
    return state.equals(RolloutView.word(ReaderStatus.State.REJECTED));
  }
}
