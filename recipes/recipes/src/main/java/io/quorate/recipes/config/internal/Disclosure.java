package io.quorate.recipes.config.internal;

import static io.quorate.recipes.internal.Passwords.KEY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Passwords;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps secrets out of the reasons that other clients can read. */
public final class Disclosure {
  private static final Logger LOG = LoggerFactory.getLogger(Disclosure.class);

  /** A password-like key, followed by a quoted text, a YAML block, or the rest of the line. */
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          KEY
              + "[\\w.-]{0,20}+[\"']?+ {0,20}+[:=] *+(\"(?:[^\"\\\\]++|\\\\.)*+|[|>].*+(?:\\R"
              + " [^:\\r"
              + "\\n"
              + "]*+(?!:))*+|(?:[^,\\r"
              + "\\n"
              + "]++|,(?! ?\"))*+)");

  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]++");

  /**
   * In a larger tree, a reader checks the permissions of only those values that a reason quotes.
   */
  private static final int CHECKED_VALUES_MAX = 100;

  private Disclosure() {}

  /** Returns a reason in the form for the reports at some subjects. Never fails. */
  static CompletableFuture<String> of(
      QuorateClient client,
      String reason,
      ConfigReader.Values values,
      Set<String> subjects,
      boolean logs) {
    SortedMap<String, String> texts = new TreeMap<>();
    Stream.of(values.stored(), values.znodes())
        .flatMap(znodes -> znodes.entrySet().stream())
        .forEach(
            each ->
                texts.merge(
                    each.getKey(), textOf(each.getValue()), (old, next) -> old + "\n" + next));
    String masked = mask(reason, texts);
    Set<String> words = words(reason).collect(Collectors.toSet());
    boolean isLarge = texts.size() > CHECKED_VALUES_MAX;
    texts
        .values()
        .removeIf(text -> text.isBlank() || (isLarge && words(text).noneMatch(words::contains)));
    RolloutZnodes places = new RolloutZnodes(client.namespace());
    List<String> paths = texts.keySet().stream().map(places::absolute).toList();
    return Futures.all(
            subjects.stream().map(at -> isOpen(client, places.absolute(at), paths)).toList())
        .thenApply(
            open -> {
              if (!open.contains(false)) {
                return masked;
              }
              if (logs) {
                LOG.warn(
                    "The report hides this reason, because its readers may not read all values: {}",
                    masked);
              }
              return RolloutTexts.list(values.isCandidate() ? values.proposed() : subjects)
                  + ": see the log of the process";
            });
  }

  private static String textOf(Znode znode) {
    byte[] data = znode.data();
    return data == null ? "" : new String(data, UTF_8);
  }

  /** Masks single words, because a parser may quote only a part of a password. */
  public static String mask(String reason, Map<String, String> textsByPath) {
    // A large value can have very many words, so only those of the reason are kept.
    Set<String> quoted = words(reason).collect(Collectors.toSet());
    List<String> cut = quoted.stream().filter(word -> reason.contains(word + "...")).toList();
    NavigableSet<String> secrets = new TreeSet<>();
    textsByPath.forEach(
        (path, text) -> {
          boolean isSecret =
              Passwords.isSecretKey(ZnodePath.name(path))
                  && Documents.formatOf(path) == Documents.Format.TEXT;
          (isSecret
                  ? Stream.of(text)
                  : Stream.concat(
                      ASSIGNMENT.matcher(text).results().map(it -> it.group(1)),
                      Passwords.inUrls(text)))
              .flatMap(Disclosure::words)
              .filter(word -> quoted.contains(word) || cut.stream().anyMatch(word::startsWith))
              .forEach(secrets::add);
        });
    // A health check can quote a password that is in none of these values.
    Passwords.inUrls(reason).flatMap(Disclosure::words).forEach(secrets::add);
    String rest = Passwords.maskUrls(reason);
    return WORD.matcher(rest)
        .replaceAll(
            match -> {
              String word = match.group();
              String next = Objects.requireNonNullElse(secrets.ceiling(word), "");
              boolean isCut = rest.startsWith("...", match.end());
              return (isCut ? next.startsWith(word) : next.equals(word)) ? Passwords.MASK : word;
            });
  }

  private static Stream<String> words(String text) {
    return WORD.matcher(text).results().map(MatchResult::group);
  }

  /** Returns whether each reader of the subject can certainly read the paths. All are absolute. */
  public static CompletableFuture<Boolean> isOpen(
      QuorateClient client, String subject, List<String> paths) {
    List<String> others = paths.stream().filter(path -> !path.equals(subject)).toList();
    if (others.isEmpty()) {
      return completedFuture(true);
    }
    QuorateClient outside = client.spi().withoutNamespace();
    return readersOf(outside, subject)
        .thenCombine(
            Futures.all(others.stream().map(path -> readersOf(outside, path)).toList()),
            (audience, readers) ->
                readers.stream()
                    .allMatch(it -> it.contains(Identity.ANYONE) || it.containsAll(audience)))
        .exceptionally(failure -> false);
  }

  private static CompletableFuture<List<Identity>> readersOf(QuorateClient client, String path) {
    return Futures.recover(
        NoNodeException.class,
        client
            .getAclAsync(path)
            .thenApply(
                found ->
                    found.acl().stream()
                        .filter(it -> it.allows(Acl.READ))
                        .map(Acl::identity)
                        .toList()),
        () -> readersOf(client, ZnodePath.parent(path)));
  }
}
