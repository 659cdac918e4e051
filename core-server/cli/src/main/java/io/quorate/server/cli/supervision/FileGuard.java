package io.quorate.server.cli.supervision;

import io.quorate.server.threads.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A helper process that restores a file and reloads it if this process is killed or frozen. */
public final class FileGuard implements AutoCloseable {
  private static final Duration HEARTBEAT = Duration.ofSeconds(1);

  private final Worker heart = new Worker("file guard");
  private final Process shell;

  /**
   * Returns when the helper is ready.
   *
   * @param backup replaces the file, if it exists at that time
   * @param marker is created before that
   * @param silence this process counts as frozen shortly after this time
   * @param reload can be empty
   */
  public FileGuard(
      Path backup,
      Path file,
      Path marker,
      Duration silence,
      List<String> reload,
      Duration reloadTimeout)
      throws IOException {
    List<String> words =
        new ArrayList<>(List.of("sh", "-c", Watchdog.script("restore-file.sh"), "quorate-guard"));
    Stream.of(silence.plus(HEARTBEAT), reloadTimeout)
        .forEach(time -> words.add(String.valueOf(time.toSeconds() + 1)));
    Stream.of(backup, file, marker).forEach(path -> words.add(path.toString()));
    words.addAll(reload);
    shell = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    if (shell.getInputStream().read() < 0) {
      throw new IOException("the helper process quorate-guard needs the program timeout");
    }
    heart.every(HEARTBEAT, this::beat);
  }

  private void beat() {
    try {
      shell.getOutputStream().write('\n');
      shell.getOutputStream().flush();
    } catch (IOException e) {
      heart.close(); // the helper has ended
    }
  }

  public boolean isAlive() {
    return shell.isAlive();
  }

  /** Ends the helper, and leaves the file as it is. */
  @Override
  public void close() {
    heart.close();
    shell.destroyForcibly();
  }
}
