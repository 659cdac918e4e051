package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.ConfigTenants;
import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.ValueWrites;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.config.internal.secret.Decryption;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.disk.CopyKind;
import io.quorate.recipes.internal.follow.FollowedTree;
import io.quorate.recipes.internal.znodes.Attempts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads, checks and writes the value of a {@link Config}. */
final class ConfigValue<T> implements FollowedConfig.Content<T> {
  private final QuorateClient client;
  private final String path;
  final FollowedConfig<T> followed;
  private final Codec<T> codec;
  private Consumer<T> check = value -> {};
  private @Nullable T initial;
  private boolean validates;

  private volatile @Nullable T value;

  /** As it was when this copy last changed; null if it does not exist. */
  private volatile @Nullable Znode copied;

  /** Whether the value is from the servers or the local copy; confined to the executor. */
  private boolean stored;

  /** The entries for the local copy; null before the first valid or missing value. */
  private volatile @Nullable Map<String, String> lastValid;

  ConfigValue(QuorateClient client, String path, Codec<T> codec) {
    this.client = client;
    this.path = path;
    this.followed = new FollowedConfig<>(client, CopyKind.CONFIG, "config", path, this);
    followed.reader.withoutChildren();
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  void initially(T initialValue) {
    initial = Objects.requireNonNull(initialValue, "initialValue");
    value = initialValue;
  }

  void validate(Consumer<? super T> checking) {
    check = check.andThen(checking);
    validates = true;
  }

  void start() {
    try {
      Optional.ofNullable(initial).ifPresent(check);
    } catch (RuntimeException | Error e) {
      throw new IllegalArgumentException(
          "The initial value of %s is invalid: %s".formatted(path, Texts.of(e)), e);
    }
    followed.follow(() -> Optional.ofNullable(lastValid), this::restore);
  }

  private void restore(Map<String, String> entries) {
    String saved = entries.get(path);
    if (saved == null) {
      return;
    }
    try {
      // The application can have stricter rules than when it saved the value.
      value = parse(saved.getBytes(ISO_8859_1), true, check);
      stored = true;
    } catch (RuntimeException | Error e) {
      followed.tree.checked(
          path, new InvalidValueException(path, 0, "in the local copy: " + e.getMessage(), e));
    }
  }

  T get() {
    T over = followed.overlay;
    if (over != null) {
      followed.noteUse(path);
      return over;
    }
    T now = value;
    if (now == null) {
      throw followed.tree.notReady();
    }
    if (now == initial && !followed.wasReadEarly) {
      followed.wasReadEarly = true;
    }
    return now;
  }

  @Override
  public @Nullable T present() {
    return followed.overlay != null ? followed.overlay : stored ? value : null;
  }

  @Override
  public @Nullable T settled() {
    return value;
  }

  @Override
  public Map<String, byte[]> valuesIn(Map<String, String> entries) {
    String saved = entries.get(path);
    return saved == null ? Map.of() : Map.of(path, saved.getBytes(ISO_8859_1));
  }

  @Override
  public Verdict check(Values candidate) {
    Key whole = Key.of(path);
    byte[] data = Documents.dataOf(candidate.znodes().get(path));
    if (initial == null && !candidate.znodes().containsKey(path)) {
      return Verdict.rejected(whole, "must exist, because the application cannot start without it");
    }
    T proposed = open(candidate, false);
    Object format = codec;
    boolean isChecked = validates || (format != Codec.TEXT && format != Codec.BYTES);
    Verdict verdict =
        Verdict.of(Set.of(path), value == null ? Use.START : Use.LIVE, value != null, isChecked);
    return data == null
        ? verdict.with(List.of(Verdict.Fallback.of(whole, initial, "its code")))
        : withIgnoredFields(
            verdict, Documents.dataOf(candidate.stored().get(path)), data, proposed);
  }

  /** A codec ignores unknown fields, so they are missing when it writes the value again. */
  private Verdict withIgnoredFields(
      Verdict verdict, byte @Nullable [] old, byte[] data, T decoded) {
    Map<String, String> before =
        Optional.ofNullable(old).flatMap(Documents::fieldsOf).orElse(Map.of());
    Map<String, String> changed = Documents.fieldsOf(data).orElseGet(TreeMap::new);
    changed.entrySet().removeAll(before.entrySet());
    Map<String, String> kept = changed.isEmpty() ? changed : fieldsOf(decoded).orElse(changed);
    Map<Boolean, List<Key>> ignored =
        changed.keySet().stream()
            .filter(field -> !kept.containsKey(field))
            .map(field -> new Key(path, field))
            .collect(Collectors.partitioningBy(key -> before.containsKey(key.field())));
    return verdict
        .with(Use.UNREAD, ignored.getOrDefault(true, List.of()))
        .with(Use.UNKNOWN, ignored.getOrDefault(false, List.of()));
  }

  private Optional<Map<String, String>> fieldsOf(T decoded) {
    try {
      return Documents.fieldsOf(codec.encode(decoded));
    } catch (RuntimeException e) {
      return Optional.empty(); // The codec can only read.
    }
  }

  @Override
  public Fault faultOf(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof ConfigBindException declared) {
        return new Fault(new Key(path, declared.key()), "is not " + declared.expected());
      } else if (each instanceof MismatchedInputException mismatch
          && mismatch.getTargetType() != null) {
        String field =
            mismatch.getPath().stream()
                .flatMap(it -> Stream.ofNullable(it.getFieldName()))
                .collect(Collectors.joining("."));
        return new Fault(
            new Key(path, field),
            "is missing or no valid " + mismatch.getTargetType().getSimpleName());
      }
    }
    return new Fault(Key.of(path), "is invalid: its codec or check " + Fault.threw(failure));
  }

  @Override
  public T open(Values candidate, boolean isInUse) {
    Znode proposed = candidate.znodes().get(path);
    if (proposed == null && initial != null) {
      return initial;
    }
    // A candidate in use has passed the check, which may be slow.
    return parse(Documents.dataOf(proposed), isInUse, isInUse ? any -> {} : check);
  }

  @Override
  public @Nullable T store(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    Znode found = znodes.get(path);
    copied = found;
    if (found == null || isUnset(found)) {
      followed.tree.checked(path, initial == null ? absent() : null);
      followed.rejection = initial == null ? new Fault(Key.of(path), "does not exist") : null;
      lastValid = Map.of();
      if (!stored || initial == null) {
        return null;
      }
      stored = false;
      value = initial;
      return initial;
    }
    if (changes.isEmpty()) {
      return null;
    }
    T next = followed.tree.read(path, found, each -> parse(each.data(), true, check));
    followed.rejection =
        next == null
            ? faultOf(followed.tree.problem().map(Throwable::getCause).orElseGet(this::absent))
            : null;
    if (next != null) {
      value = next;
      lastValid = Map.of(path, new String(FollowedTree.decode(Codec.BYTES, found), ISO_8859_1));
      stored = true;
    }
    return next;
  }

  @SuppressWarnings("unchecked") // T is String if the codec is TEXT
  private Codec<T> readerCodec() {
    Object used = codec;
    return used == Codec.TEXT ? (Codec<T>) Documents.textCodec(path) : codec;
  }

  private T parse(byte @Nullable [] data, boolean isKept, Consumer<? super T> checking) {
    Function<byte[], T> decoder =
        plain -> {
          T read = readerCodec().decode(plain);
          checking.accept(read);
          return read;
        };
    byte[] bytes = Objects.requireNonNullElse(data, new byte[0]);
    return followed.decrypts
        ? Decryption.of(client).read(path, bytes, isKept, decoder)
        : decoder.apply(bytes);
  }

  @Override
  public boolean isComplete() {
    return value != null || followed.overlay != null;
  }

  /** Whether the znode may exist only as the parent of others. */
  private boolean isUnset(Znode found) {
    return found.data() == null && initial != null;
  }

  private InvalidValueException absent() {
    return new InvalidValueException(
        path,
        0,
        "it does not exist. Write the first value with set(value), or use initially(value)",
        null);
  }

  CompletableFuture<Long> setAsync(T newValue) {
    return CompletableFuture.completedFuture(newValue)
        .thenApply(this::encoded)
        .thenCompose(
            data ->
                write(
                    isDocument() && Documents.formatOf(path, data) != Documents.Format.TEXT
                        ? slow()
                        : Runnable::run,
                    current -> data))
        .thenApply(now -> (long) now.stat().version());
  }

  CompletableFuture<T> updateAsync(UnaryOperator<T> change) {
    return write(
            slow(),
            current -> {
              T before =
                  current == null || isUnset(current)
                      ? initial
                      : parse(current.data(), true, any -> {});
              if (before == null) {
                throw absent();
              }
              return encoded(change.apply(before));
            })
        .thenApply(written -> FollowedTree.decode(codec, written));
  }

  /** Returns an executor for functions of the application, which may take long. */
  private Executor slow() {
    return client.spi().newSerialExecutor("a write of " + followed.tree);
  }

  private byte[] encoded(T next) {
    if (followed.decrypts) {
      Decryption.of(client).checkWrite(path, next);
    }
    check.accept(next);
    return codec.encode(next);
  }

  private CompletableFuture<Znode> write(
      Executor executor, Function<@Nullable Znode, byte[]> change) {
    // For the first attempt. The next one reads, because the copy may be outdated.
    AtomicReference<@Nullable Znode> known = new AtomicReference<>(copied);
    return new Attempts(client, followed.tree.toString())
        .repeat(
            inTime -> {
              Znode copy = known.getAndSet(null);
              return (copy == null
                      ? Futures.<@Nullable Znode>orIfGone(inTime.getAsync(path), null)
                      : CompletableFuture.<@Nullable Znode>completedFuture(copy))
                  .thenComposeAsync(
                      current -> release(inTime, current, change.apply(current)), executor);
            })
        .thenCompose(written -> followed.tree.shown(written.zxid()).thenApply(done -> written));
  }

  private CompletableFuture<Znode> release(
      QuorateClient inTime, @Nullable Znode current, byte[] data) {
    if (isDocument()) {
      Documents.check(path, Documents.dataOf(current), data);
    }
    ReleaseLabel label = new ReleaseLabel(ReleaseLabel.PLAIN, "", "");
    return ConfigTenants.optionsFor(inTime, path, CreateOptions.DEFAULT)
        .thenCompose(
            options -> ValueWrites.replace(inTime, label, path, current, data, options, List.of()));
  }

  /** Whether the syntax is checked. Any other codec defines its own format. */
  private boolean isDocument() {
    Object used = codec;
    return used == Codec.TEXT
        || (used == Codec.BYTES && Documents.formatOf(path) != Documents.Format.TEXT);
  }
}
