package io.quorate.samples.traffic;

import io.quorate.server.process.ServerProcesses;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The process of an application from {@code samples/traffic}. */
record Application(Process process, int port, Path log) {
  /** Many JVMs start at once, so a cheap start matters more than fast code. */
  static final List<String> JVM =
      List.of(
          "-Xms128m",
          "-Xmx256m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

  /** Returns the class path that {@code samples/bin/dev} has written for a module. */
  static String classPath(String module) throws IOException {
    Path target = Path.of(module, "target").toAbsolutePath();
    return target.resolve("classes")
        + File.pathSeparator
        + Files.readString(target.resolve("traffic.classpath")).strip();
  }

  static Application start(
      Path directory, String name, int port, List<String> classPath, List<String> settings)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(ServerProcesses.javaTool("java")));
    command.addAll(JVM);
    // Of two values for one system property, the later one counts.
    settings.forEach(setting -> command.add("-D" + setting));
    command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath), "traffic." + name));
    command.addAll(List.of("--server.address=127.0.0.1", "--server.port=" + port));
    Path log = directory.resolve(name + "-" + port + ".log");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    return new Application(process, port, log);
  }

  CompletableFuture<HttpResponse<String>> send(String method, String path) {
    return HTTP.sendAsync(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(CALL_TIMEOUT)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Repeats a request until it succeeds. */
  void await(String method, String path) {
    Load.await(
        path + " to succeed; see " + log,
        () -> {
          if (!process.isAlive()) {
            throw new IllegalStateException("An application has ended. See " + log);
          }
          return send(method, path)
              .handle((response, e) -> e == null && response.statusCode() == 200)
              .join();
        });
  }

  /** Sends SIGTERM, and waits for the end. */
  void stop() {
    process.destroy();
    Load.await("the end of the application; see " + log, () -> !process.isAlive());
  }

  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}
