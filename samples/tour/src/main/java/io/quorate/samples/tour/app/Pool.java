package io.quorate.samples.tour.app;

import io.quorate.recipes.Json;
import io.quorate.recipes.config.Config;
import java.util.Map;

/** The size of a connection pool. A pool of one is valid, but too small for the application. */
public record Pool(int size) {
  public static final String PATH = "/config/pool";

  /** Applies each size, and tells a rollout whether the pool is large enough. */
  static void play(App app) throws InterruptedException {
    try (Config<Pool> pool =
        app.recipes().identify("shop", Map.of()).config(PATH, Json.of(Pool.class))) {
      if (!app.makes(Mistake.HEALTH)) {
        pool.health(() -> pool.get().size() > 1);
      }
      pool.start().onChange(now -> app.say("POOL", now.size()));
      app.awaitStop();
    }
  }
}
