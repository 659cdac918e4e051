package io.quorate.samples.tour.app;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** One process of the application. It hears orders on standard input, and ends with it. */
public final class AppMain {
  private AppMain() {}

  /** Arguments: name, servers, session timeout in milliseconds, port of the store, mistakes. */
  public static void main(String[] args) throws IOException, InterruptedException {
    App app =
        new App(
            args[0],
            args[1],
            Duration.ofMillis(Long.parseLong(args[2])),
            Integer.parseInt(args[3]),
            args[4]);
    try (BufferedReader orders =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      String order = orders.readLine();
      while (order != null) {
        app.obey(order);
        order = orders.readLine();
      }
    } finally {
      // Whoever started this process is gone. No clean end: processes end like this when it counts.
      Runtime.getRuntime().halt(0);
    }
  }
}
