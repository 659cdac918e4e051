package io.quorate.spring.test;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** Stores the files of a folder below {@code /config}, at once and after each of their changes. */
final class FolderSync implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FolderSync.class);

  private final Path folder;
  private final QuorateClient client;
  private final ScheduledExecutorService timer;

  /** The files that were stored last, by key. */
  private Map<String, ByteBuffer> stored = Map.of();

  private String problem = "";

  private FolderSync(Path folder, QuorateClient client) {
    this.folder = folder;
    this.client = client;
    CustomizableThreadFactory threads = new CustomizableThreadFactory("quorate-folder-");
    threads.setDaemon(true);
    this.timer = Executors.newSingleThreadScheduledExecutor(threads);
  }

  /**
   * Returns after the files are stored.
   *
   * @throws RuntimeException if the folder is missing, or if a document is invalid
   */
  static FolderSync start(Path folder, QuorateClientBuilder server) {
    if (!Files.isDirectory(folder)) {
      throw new IllegalArgumentException(
          "Expected a folder in quorate.config.embedded-folder, but found none at %s."
              .formatted(folder.toAbsolutePath()));
    }
    FolderSync sync = new FolderSync(folder, server.clientName("the folder " + folder).build());
    try {
      sync.store();
    } catch (RuntimeException e) {
      sync.close();
      throw e;
    }
    var unused = sync.timer.scheduleWithFixedDelay(sync::storeOrWarn, 1, 1, TimeUnit.SECONDS);
    return sync;
  }

  private void storeOrWarn() {
    try {
      store();
      problem = "";
    } catch (RuntimeException e) {
      if (!timer.isShutdown() && !problem.equals(e.toString())) {
        LOG.warn("The files of {} were not stored: {}", folder, e.getMessage());
      }
      problem = e.toString();
    }
  }

  private void store() {
    Map<String, ByteBuffer> files = read();
    if (files.equals(stored)) {
      return;
    }
    Draft draft = Quorate.on(client).releases(ConfigZnodes.DEFAULT_ROOT).draft();
    for (String key : stored.keySet()) {
      draft = files.containsKey(key) ? draft : draft.delete(key);
    }
    for (Map.Entry<String, ByteBuffer> file : files.entrySet()) {
      if (!file.getValue().equals(stored.get(file.getKey()))) {
        draft = draft.put(file.getKey(), file.getValue().array());
      }
    }
    draft.publishAsync().join();
    stored = files;
  }

  private Map<String, ByteBuffer> read() {
    Map<String, ByteBuffer> files = new HashMap<>();
    try (Stream<Path> all = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        String key = folder.relativize(file).toString().replace(File.separatorChar, '/');
        if (!ConfigZnodes.isSkipped(key)) {
          files.put(key, ByteBuffer.wrap(Files.readAllBytes(file)));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the folder " + folder, e);
    }
    return files;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    client.close();
  }
}
