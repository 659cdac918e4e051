package io.quorate.recipes.config.internal.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Why a process rejects values. Other clients can read it, so it quotes no value and no message of
 * an exception. The writer adds the value that it has.
 *
 * @param key null if the process cannot name one
 * @param problem the kind of fault. It continues the name of the key, as in "is not a number"
 */
public record Fault(@Nullable Key key, String problem) {
  public Fault {
    problem = Texts.reason(problem);
  }

  /** Returns a phrase such as "threw IOException; see the log of the process". */
  public static String threw(Throwable failure) {
    return "threw " + failure.getClass().getSimpleName() + "; see the log of the process";
  }

  /** Returns a text for people, with the value of the key if the caller has it. */
  public String describe(@Nullable String value) {
    return key == null
        ? problem
        : key.name() + (value == null ? " " : ": \"" + Texts.name(value) + "\" ") + problem;
  }
}
