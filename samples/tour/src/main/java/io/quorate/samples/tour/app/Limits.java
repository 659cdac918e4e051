package io.quorate.samples.tour.app;

import io.quorate.Quorate;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.Config;

/** A configuration: how many things of a kind one may buy. JSON in one znode. */
public record Limits(int max) {
  public static final String PATH = "/config/limits";
  static final Limits DEFAULT = new Limits(1);

  private Limits checked() {
    if (max < 1) {
      throw new IllegalArgumentException("expected max of 1 or more, found " + max);
    }
    return this;
  }

  /** For the caller to close. */
  public static Config<Limits> open(Quorate quorate) {
    return quorate
        .config(PATH, Json.of(Limits.class))
        .initially(DEFAULT)
        .validate(Limits::checked)
        .start();
  }
}
