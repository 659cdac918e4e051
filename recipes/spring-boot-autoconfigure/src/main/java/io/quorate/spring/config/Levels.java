package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.Quorate;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyFile;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.core.env.Environment;

/**
 * The znodes that contain the configuration of one application. The layout is that of Spring Cloud
 * Zookeeper.
 *
 * @param paths of the levels; a later one overrides an earlier one
 * @param profiles the active profiles
 */
record Levels(List<String> paths, List<String> profiles) {
  private static final String SHARED = "application";

  static Levels of(String root, Environment environment) {
    String[] active = environment.getActiveProfiles();
    List<String> profiles = List.of(active.length > 0 ? active : environment.getDefaultProfiles());
    String application = environment.getProperty("spring.application.name", "");
    if (application.isEmpty()) {
      throw new IllegalStateException(
          "The import quorate: needs the property spring.application.name. To read only the shared"
              + " level, set it to 'application'.");
    }
    Set<String> paths = new LinkedHashSet<>();
    for (String name : List.of(SHARED, application)) {
      paths.add(ZnodePath.child(root, name));
      profiles.forEach(profile -> paths.add(ZnodePath.child(root, name + "," + profile)));
    }
    return new Levels(List.copyOf(paths), profiles);
  }

  /** Returns the file for the last valid texts of all levels, if the client keeps a local copy. */
  Optional<CopyFile> localCopy(QuorateClient client) {
    return CopyDirectory.of(client).map(directory -> directory.file("import " + paths));
  }

  /**
   * Returns the texts of all levels by path, as they were together at one moment.
   *
   * <p>A transaction can change several levels between our reads of them. So this reads until two
   * rounds in a row are equal.
   *
   * @param known an earlier result, which can save a round
   * @throws UnavailableException if no server answers within the request timeout
   * @throws WaitTimeoutException if the levels keep changing for that long
   */
  Map<String, String> read(QuorateClient client, Map<String, String> known)
      throws InterruptedException {
    client.sync();
    long endNanos = client.spi().nanoTime() + client.requestTimeout().toNanos();
    Map<String, String> before = known;
    Map<String, String> now = readOnce(client);
    for (int round = 1; !now.equals(before); round++) {
      if (round > 1 && client.spi().nanoTime() - endNanos > 0) {
        throw new WaitTimeoutException(
            "The levels %s have changed during each of %d reads. Stop the client that keeps writing them."
                .formatted(paths, round));
      }
      before = now;
      now = readOnce(client);
    }
    return now;
  }

  private Map<String, String> readOnce(QuorateClient client) throws InterruptedException {
    Map<String, String> texts = new TreeMap<>();
    for (String level : paths) {
      if (exists(client, level)) {
        try (ConfigTree tree =
            Quorate.on(client).configTree(level).withoutLocalCopy().withoutDecryption().start()) {
          tree.await(client.requestTimeout());
          Optional<QuorateException> problem = tree.problem();
          if (problem.isPresent()) {
            throw problem.get().forCaller();
          }
          tree.snapshot().values().forEach((key, text) -> texts.put(level + "/" + key, text));
        }
      }
    }
    return texts;
  }

  private static boolean exists(QuorateClient client, String level) throws InterruptedException {
    byte[] data;
    try {
      data = client.get(level).data();
    } catch (NoNodeException e) {
      return false;
    }
    // Other data does no harm. Curator, for example, stores its address in an empty znode.
    if (data != null && new String(data, UTF_8).matches("(?s).*(=|\"?:\\s|\":).*")) {
      throw new IllegalArgumentException(
          "Expected no properties in %1$s itself. Move them to %1$s/application.yaml or %1$s/application.properties."
              .formatted(level));
    }
    return true;
  }
}
