package io.quorate.samples.tour.app;

import io.quorate.recipes.config.Config;

/** Applies its configuration, and each change of it. */
final class Configuring implements Part {

  @Override
  public void play(App app) throws InterruptedException {
    try (Config<Limits> limits = Limits.open(app.recipes())) {
      limits.onChange(now -> app.say("APPLIED", now.max()));
      limits.onProblem(
          problem -> {
            if (app.makes(Mistake.FALLBACK)) {
              app.say("APPLIED", Limits.DEFAULT.max());
            }
            app.say("PROBLEM", problem.getClass().getSimpleName());
          });
      app.awaitStop();
    }
  }
}
