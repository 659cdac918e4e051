package io.quorate.server.status;

import io.quorate.data.internal.ServerStatus;
import org.jspecify.annotations.Nullable;

/**
 * The result of asking one server for its status.
 *
 * @param source how the server was reached, such as its address
 * @param status null if the server has not answered
 * @param vitals null if the answer has none. The client protocol does not carry them
 * @param failure why the server has not answered; empty if it has
 */
public record Observation(
    String source, @Nullable ServerStatus status, @Nullable Vitals vitals, String failure) {

  public static Observation of(String source, ServerStatus status, @Nullable Vitals vitals) {
    return new Observation(source, status, vitals, "");
  }

  public static Observation failed(String source, String failure) {
    return new Observation(source, null, null, failure);
  }
}
