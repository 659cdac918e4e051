package io.quorate.recipes.internal.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.UnavailableException;
import io.quorate.client.internal.ClientSpi;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.stored.StoredFormat;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local copy of one subject: texts by key, in a properties file with a checksum.
 *
 * <p>A write replaces the file atomically, so processes can share it without a lock. Without a
 * connection, only the addresses of the servers identify an ensemble. Each list of servers has its
 * own file, and a reader takes the newest one that names one of its servers.
 *
 * <p>A write moves a file that it cannot read to a name with the suffix {@code .newer} or {@code
 * .unreadable}. Readers look there too, so a newer build still finds its copy.
 *
 * <p>Thread-safe.
 */
public final class CopyFile {
  private static final Logger LOG = LoggerFactory.getLogger(CopyFile.class);
  private static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);

  /** After this time, unchanged entries are written again to renew their time. */
  private static final Duration RENEW_AFTER = Duration.ofMinutes(1);

  private static final int READABLE_NAME_MAX = 60;
  private static final int HASH_BYTES = 8;
  private static final String SOURCE = "source";
  private static final String SERVERS = "servers";
  private static final String TIME = "time";
  private static final String CHECKSUM = "checksum";
  private static final String ENTRY = "entry.";

  /** The version also covers the texts of the entries. */
  private static final StoredFormat FORMAT =
      new StoredFormat("The local copy", 1, "The next answer of a server replaces it.");

  /**
   * The content of a file.
   *
   * @param age the time since the entries were last known to be current
   */
  public record Content(Map<String, String> entries, Duration age) {}

  private final CopyDirectory directory;
  private final String source;
  private final List<String> servers;
  private final String prefix;
  private final Path file;
  private final AtomicReference<@Nullable Supplier<Optional<Content>>> unsaved =
      new AtomicReference<>();
  private volatile long nextWriteNanos;
  private volatile boolean isUseLogged;

  // ---- confined to the disk thread
  private String savedChecksum = "";
  private long savedNanos;
  private boolean isFailing;

  CopyFile(CopyDirectory directory, String subject) {
    this.directory = directory;
    this.nextWriteNanos = directory.client.spi().nanoTime();
    this.source = subject + " in the namespace " + directory.client.namespace();
    this.servers = directory.client.spi().servers().stream().sorted().toList();
    String readable = subject.replaceAll("[^A-Za-z0-9]+", "-");
    this.prefix =
        readable.substring(0, Math.min(readable.length(), READABLE_NAME_MAX))
            + "."
            + hash(Stream.of(source))
            + ".";
    this.file = directory.path.resolve(prefix + hash(servers.stream()));
  }

  /**
   * Notes that the servers have sent data, and writes it in the background, at most once a second.
   *
   * @param content called on another thread; returns empty to leave the file unchanged
   */
  public void save(Supplier<Optional<Content>> content) {
    directory.serverAnswered();
    isUseLogged = false;
    if (unsaved.getAndSet(content) == null) {
      directory.disk.schedule(nextWriteNanos - directory.client.spi().nanoTime(), this::flush);
    }
  }

  void flush() {
    long nowNanos = directory.client.spi().nanoTime();
    nextWriteNanos = nowNanos + WRITE_INTERVAL.toNanos();
    Supplier<Optional<Content>> due = unsaved.getAndSet(null);
    try {
      Content content = due == null ? null : due.get().orElse(null);
      if (content == null) {
        return;
      }
      String checksum = checksum(content.entries());
      if (!checksum.equals(savedChecksum) || nowNanos - savedNanos >= RENEW_AFTER.toNanos()) {
        write(content);
        savedChecksum = checksum;
        savedNanos = nowNanos;
        isFailing = false;
      }
    } catch (RuntimeException e) {
      if (!isFailing) {
        LOG.warn("The local copy of {} stays outdated until a later write succeeds.", source, e);
      }
      isFailing = true;
    }
  }

  /**
   * Replaces the file on the calling thread.
   *
   * @throws UncheckedIOException if that fails; the old file stays
   */
  public void write(Content content) {
    Map<String, String> fields = new TreeMap<>();
    UnreadableRecordException problem = null;
    try {
      fields.putAll(fieldsOf(file));
      fields.keySet().removeIf(key -> key.startsWith(ENTRY) || key.equals(StoredFormat.VERSION));
    } catch (NoSuchFileException e) {
      LOG.debug("Writing the first local copy of {}.", source);
    } catch (IOException e) {
      problem = FORMAT.damaged(file.toString(), e.toString(), e);
    } catch (UnreadableRecordException e) {
      problem = e;
    }
    content.entries().forEach((key, text) -> fields.put(ENTRY + key, text));
    fields.put(SOURCE, source);
    fields.put(SERVERS, String.join(",", servers));
    fields.put(TIME, Long.toString(System.currentTimeMillis() - content.age().toMillis()));
    Properties stored = new Properties();
    fields.forEach(stored::setProperty);
    stored.setProperty(CHECKSUM, checksum(fields));
    try {
      Path next = directory.newTemporaryFile();
      try {
        // An interrupt would close a channel, but does not close this stream.
        try (FileOutputStream out = new FileOutputStream(next.toFile())) {
          stored.store(out, "A local copy from Quorate. Do not edit it.");
          out.getFD().sync();
        }
        if (problem != null) {
          setAside(problem);
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(next);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write the local copy %s: %s".formatted(file, e), e);
    }
  }

  private void setAside(UnreadableRecordException problem) throws IOException {
    Path aside =
        file.resolveSibling(file.getFileName() + (problem.isNewer() ? ".newer" : ".unreadable"));
    try {
      Files.move(file, aside, StandardCopyOption.ATOMIC_MOVE);
      LOG.warn("{} The file is now {}.", problem.getMessage(), aside.getFileName());
    } catch (NoSuchFileException e) {
      LOG.debug("Another process has moved {}.", file);
    }
  }

  /**
   * Returns the answer to a request, or else the file if the servers are silent or unavailable.
   * Without a usable file, the result is that of the request. A refusal is always passed on.
   */
  public <T> CompletableFuture<T> fallBack(
      CompletableFuture<T> answer, Function<Content, T> fromFile) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable useFile =
        () -> {
          if (!result.isDone()) {
            flush();
            read().map(fromFile).ifPresent(result::complete);
          }
        };
    Futures.then(
        answer,
        Runnable::run,
        result::complete,
        failure -> {
          if (failure instanceof UnavailableException || Futures.isSessionEnd(failure)) {
            directory.disk.execute(useFile);
            directory.disk.execute(() -> result.completeExceptionally(failure));
          } else {
            result.completeExceptionally(failure);
          }
        });
    ClientSpi spi = directory.client.spi();
    directory.onSilence(spi.nanoTime(), answer, useFile);
    // The caller's code must not occupy the disk thread.
    return result.whenCompleteAsync((value, failure) -> {}, spi.newSerialExecutor(source));
  }

  /** Reads the newest usable file on the calling thread, because no server answers. */
  public Optional<Content> read() {
    List<String> faults = new ArrayList<>();
    Optional<Content> newest = newest(faults);
    if (!isUseLogged) {
      isUseLogged = true;
      newest.ifPresentOrElse(
          content ->
              LOG.warn(
                  "No server answers. Using the local copy of {}, which is {} s old.",
                  source,
                  content.age().toSeconds()),
          () ->
              LOG.warn(
                  "No server answers, and {} has no usable copy of {}. {}",
                  directory.path,
                  source,
                  String.join(" ", faults)));
    }
    return newest;
  }

  /** Reads the entries of the newest usable file in the background. They are empty without one. */
  public CompletableFuture<Map<String, String>> peek() {
    return CompletableFuture.supplyAsync(
        () -> newest(new ArrayList<>()).map(Content::entries).orElse(Map.of()), directory.disk);
  }

  private Optional<Content> newest(List<String> faults) {
    List<Content> usable = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(directory.path, prefix + "*")) {
      for (Path each : found) {
        try {
          usable.add(parse(each));
        } catch (IOException | IllegalArgumentException e) {
          faults.add(each.getFileName() + ": " + e);
        } catch (UnreadableRecordException e) {
          faults.add(e.getMessage());
        }
      }
    } catch (IOException e) {
      faults.add(e.toString());
    }
    return usable.stream().min(Comparator.comparing(Content::age));
  }

  /**
   * Returns the fields of a file without its checksum. A newer version can have another checksum.
   */
  private Map<String, String> fieldsOf(Path path) throws IOException {
    Properties stored = new Properties();
    try (InputStream in = Files.newInputStream(path)) {
      stored.load(in);
    } catch (IllegalArgumentException e) {
      throw FORMAT.damaged(path.toString(), "it is no properties file", e);
    }
    FORMAT.requireSupported(path.toString(), stored.getProperty(StoredFormat.VERSION));
    Map<String, String> fields = new TreeMap<>();
    stored.stringPropertyNames().forEach(key -> fields.put(key, stored.getProperty(key)));
    String checksum = fields.remove(CHECKSUM);
    if (!checksum(fields).equals(checksum) || !source.equals(fields.get(SOURCE))) {
      throw FORMAT.damaged(path.toString(), "it is damaged", null);
    }
    return fields;
  }

  private Content parse(Path path) throws IOException {
    Map<String, String> fields = fieldsOf(path);
    List<String> theirs = List.of(fields.getOrDefault(SERVERS, "").split(",", -1));
    if (Collections.disjoint(servers, theirs)) {
      throw new IOException(
          "Expected a copy from %s, found one from %s.".formatted(servers, theirs));
    }
    Map<String, String> entries = new TreeMap<>();
    fields.forEach(
        (key, text) -> {
          if (key.startsWith(ENTRY)) {
            entries.put(key.substring(ENTRY.length()), text);
          }
        });
    long timeMillis = Long.parseLong(fields.getOrDefault(TIME, ""));
    // If the clock was set back, the copy must not look fresh.
    return new Content(entries, Duration.ofMillis(System.currentTimeMillis() - timeMillis).abs());
  }

  private static String checksum(Map<String, String> fields) {
    return hash(
        new TreeMap<>(fields)
            .entrySet().stream().flatMap(field -> Stream.of(field.getKey(), field.getValue())));
  }

  private static String hash(Stream<String> texts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      texts.forEach(text -> digest.update((text.length() + ":" + text).getBytes(UTF_8)));
      return HexFormat.of().formatHex(digest.digest(), 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JVM has SHA-256.", e);
    }
  }
}
