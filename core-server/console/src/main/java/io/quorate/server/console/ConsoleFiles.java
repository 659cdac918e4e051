package io.quorate.server.console;

import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The files of the console, from its own jar and from those of its libraries. */
final class ConsoleFiles {
  private static final Pattern OWN = Pattern.compile("/console/([a-z]+\\.(?:js|css|svg))");

  /** The versions must be those in the pom.xml. */
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "/console/lib/preact.js", "webjars/preact/10.28.0/dist/preact.umd.js",
          "/console/lib/hooks.js", "webjars/preact/10.28.0/hooks/dist/hooks.umd.js",
          "/console/lib/htm.js", "_static/htm/3.1.1/dist/htm.umd.js",
          "/console/lib/uplot.js", "webjars/uplot/1.6.30/dist/uPlot.iife.min.js",
          "/console/lib/uplot.css", "webjars/uplot/1.6.30/dist/uPlot.min.css");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

  private ConsoleFiles() {}

  static Response page(String path) {
    String resource = resourceOf(path);
    try (InputStream in =
        resource == null ? null : ConsoleFiles.class.getResourceAsStream(resource)) {
      if (resource == null || in == null) {
        throw HttpProblem.Code.NO_SUCH_ENDPOINT.because(
            "The console has no such file. It begins at /.");
      }
      String type = TYPES.get(resource.substring(resource.lastIndexOf('.') + 1));
      return new Response(200, type + "; charset=utf-8", in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable String resourceOf(String path) {
    if (LIBRARIES.containsKey(path)) {
      return "/META-INF/resources/" + LIBRARIES.get(path);
    }
    Matcher own = OWN.matcher(path);
    return path.equals("/") ? "files/index.html" : own.matches() ? "files/" + own.group(1) : null;
  }
}
