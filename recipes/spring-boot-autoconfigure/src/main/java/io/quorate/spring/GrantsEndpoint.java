package io.quorate.spring;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.quorate.Quorate;
import io.quorate.spring.internal.ProblemSource;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** Shows at {@code /actuator/quorate} what this process holds, and its problems. Asks no server. */
@Endpoint(id = "quorate")
public final class GrantsEndpoint {
  private final Quorate quorate;
  private final List<ProblemSource> sources;

  GrantsEndpoint(Quorate quorate, List<ProblemSource> sources) {
    this.quorate = quorate;
    this.sources = sources;
  }

  /**
   * The answer, which can get more fields.
   *
   * @param grants the grants that this process holds
   * @param problems the descriptions from all {@link ProblemSource} beans
   */
  public record Answer(List<Held> grants, List<String> problems) {}

  /**
   * A lock, a leadership, or another grant.
   *
   * @param path the path of what is held
   * @param since when it was granted, to the second
   * @param fencingToken the token of the grant. In JSON it is a string, because many parsers round
   *     large numbers
   */
  public record Held(
      String path, Instant since, @JsonFormat(shape = JsonFormat.Shape.STRING) long fencingToken) {}

  /** {@return the grants and the problems of this process} */
  @ReadOperation
  public Answer grants() {
    Instant now = Instant.now();
    return new Answer(
        quorate.grants().stream()
            .map(
                grant ->
                    new Held(
                        grant.path(),
                        now.minus(grant.heldFor()).truncatedTo(ChronoUnit.SECONDS),
                        grant.fencingToken()))
            .toList(),
        ProblemSource.problems(sources));
  }
}
