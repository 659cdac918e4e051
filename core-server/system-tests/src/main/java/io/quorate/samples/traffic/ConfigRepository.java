package io.quorate.samples.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.Releases;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.cli.launcher.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A folder that the command line releases. It checks that only the exit code 0 stores anything. */
final class ConfigRepository {
  /** The content that removes a file. */
  static final String REMOVED = "";

  record Run(int exitCode, String output) {}

  private final Path directory;
  private final String servers;
  private final QuorateClient client;
  private Map<String, String> files = Map.of();

  ConfigRepository(Path directory, String servers, QuorateClient client) {
    this.directory = directory;
    this.servers = servers;
    this.client = client;
  }

  /** Returns the stored content of a file, or {@link #REMOVED}. */
  String get(String file) {
    return files.getOrDefault(file, REMOVED);
  }

  /** Runs {@code config apply} with these changes, and reverts them if it fails. */
  Run apply(Map<String, String> changes, List<String> options)
      throws IOException, InterruptedException {
    Map<String, String> next = new TreeMap<>(files);
    next.putAll(changes);
    next.values().removeIf(REMOVED::equals);
    Path folder = directory.resolve("config-repo");
    Directories.delete(Files.createDirectories(folder));
    for (Map.Entry<String, String> file : next.entrySet()) {
      Path path = folder.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue());
    }
    List<String> command = new ArrayList<>(ServerProcess.program(Application.JVM));
    command.addAll(List.of("config", "apply", "config-repo", "--connect", servers));
    command.addAll(options);
    Path output = directory.resolve("apply.out");
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());

    int exitCode =
        builder.redirectErrorStream(true).redirectOutput(output.toFile()).start().waitFor();
    Run run = new Run(exitCode, Cluster.read(output));
    System.out.printf("%n%sExit code %d%n", run.output(), exitCode);
    files = exitCode == 0 ? next : files;
    if (!stored().equals(files)) {
      throw new IllegalStateException(
          "Expected the values %s, but found %s.".formatted(files, stored()));
    }
    return run;
  }

  private Map<String, String> stored() throws InterruptedException {
    client.sync();
    Releases releases = Quorate.on(client).releases("/config");
    Map<String, String> stored = new TreeMap<>();
    releases.values().forEach((key, value) -> stored.put(key, new String(value.data(), UTF_8)));
    return stored;
  }
}
