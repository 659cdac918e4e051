package io.quorate.server.zookeeper.config;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigProblem;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The system properties of ZooKeeper. They often turn authentication on, so a server refuses to
 * start without them.
 *
 * @param zooCfg the start scripts are beside it
 * @param note lists the options that a standby has seen at the running ZooKeeper
 * @param areCopied whether the operator confirms that the options of the scripts are copied
 * @param isMissing whether this server has no value for a system property that needs one
 */
public record StartOptions(Path zooCfg, Path note, boolean areCopied, Predicate<String> isMissing) {
  static final String COPIED = ZooCfg.OURS + "options.copied";

  public static final String CONFIRM =
      "Copy the options that ZooKeeper used to SERVER_JVMFLAGS, and confirm that with "
          + COPIED
          + "=yes in zoo.cfg";

  /** The last two are Debian's. */
  private static final List<String> SCRIPTS =
      List.of("java.env", "zookeeper-env.sh", "environment", "../../default/zookeeper");

  /** Keeps the names for the time when ZooKeeper has stopped. */
  public void remember(RunningZooKeeper running) throws IOException {
    if (!Files.exists(note) || !Set.copyOf(noted()).equals(running.options())) {
      Path next = note.resolveSibling(note.getFileName() + ".tmp");
      Files.write(next, running.options(), CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
      Files.move(next, note, ATOMIC_MOVE);
    }
    Files.setLastModifiedTime(note, FileTime.from(Instant.now()));
  }

  private List<String> noted() throws IOException {
    return Files.exists(note) ? Files.readAllLines(note) : List.of();
  }

  /**
   * Compares the options with those of the running ZooKeeper, or else with the note. Without both,
   * a start script needs a confirmation.
   *
   * @throws ConfigException if an option is or may be missing
   */
  public void check(@Nullable RunningZooKeeper running, boolean isFirstStart) throws IOException {
    List<ConfigProblem> problems = new ArrayList<>();
    String source = running == null ? note.toString() : "ZooKeeper's process " + running.pid();
    for (String name : running == null ? noted() : running.options()) {
      if (isMissing.test(name)) {
        problems.add(
            new ConfigProblem(source, 0, "-D" + name, adviceFor(name), "it only in ZooKeeper"));
      }
    }
    for (String name :
        running == null && isFirstStart && !areCopied ? SCRIPTS : List.<String>of()) {
      File script = zooCfg.resolveSibling(name).normalize().toFile();
      if (script.isFile() && script.lastModified() >= note.toFile().lastModified()) {
        problems.add(
            new ConfigProblem(
                script.toString(),
                0,
                "options",
                "a running ZooKeeper of this user that shows them",
                "only this script. " + CONFIRM));
      }
    }
    if (!problems.isEmpty()) {
      throw new ConfigException(problems);
    }
  }

  private static String adviceFor(String name) {
    return name.equals("zookeeper.skipACL")
        ? "quorate.zookeeper.skip.acl=off in zoo.cfg, once the access control lists admit all your"
            + " clients"
        : "a value for this option in SERVER_JVMFLAGS or in zoo.cfg";
  }
}
