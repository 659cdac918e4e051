package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.config.internal.secret.Decryption;
import io.quorate.recipes.internal.Attempts;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.ReleaseLabel;
import io.quorate.recipes.internal.ValueWrites;
import io.quorate.recipes.internal.Waits;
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
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value in one znode that every process keeps in memory and follows.
 *
 * <p>If the stored value is corrupt or fails the check, {@link #get} does not change, and {@link
 * #onProblem} reports an {@link InvalidValueException}.
 *
 * <p>Each write is a release, which {@link Releases} can list and roll back. A write fails with
 * {@link OutcomeUnknownException} if its session ended before the answer.
 *
 * <p>It decrypts {@link Secrets}. After that, a write fails with {@link IllegalStateException}
 * unless the new value is one encrypted string. See {@link #withoutDecryption}.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <T> the type of the values
 */
public final class Config<T> extends FollowedConfig<Config<T>, T> implements Supplier<T> {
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

  /**
   * Use {@code Quorate.config}.
   *
   * @param client the client that sends the requests
   * @param path the znode that stores the value
   * @param codec converts the values
   */
  public Config(QuorateClient client, String path, Codec<T> codec) {
    super(client, "config", path);
    reader.withoutChildren();
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  /**
   * Sets a value to use until the stored one is loaded, and while no value is stored.
   *
   * @param initialValue the value, which is not written
   * @return this
   */
  public Config<T> initially(T initialValue) {
    setup.allow(this, "initially");
    initial = Objects.requireNonNull(initialValue, "initialValue");
    value = initialValue;
    return this;
  }

  /**
   * Checks the initial value, and each value that is read, to be written, or proposed by a {@link
   * Rollout}.
   *
   * @param checking throws an exception if the value is wrong. The writer of a rollout sees only
   *     its class, unless it is a {@link ConfigBindException}. The check must have no side effects,
   *     and can run on several threads at once
   * @return this
   */
  public Config<T> validate(Consumer<? super T> checking) {
    setup.allow(this, "validate");
    check = check.andThen(checking);
    validates = true;
    return this;
  }

  /**
   * Begins to load the value in the background.
   *
   * @return this
   * @throws IllegalArgumentException if the initial value fails the check of {@link #validate}
   */
  public Config<T> start() {
    setup.start(this);
    try {
      Optional.ofNullable(initial).ifPresent(check);
    } catch (RuntimeException | Error e) {
      throw new IllegalArgumentException(
          "The initial value of %s is invalid: %s".formatted(path(), Texts.of(e)), e);
    }
    follow(() -> Optional.ofNullable(lastValid), this::restore);
    return this;
  }

  private void restore(Map<String, String> entries) {
    String saved = entries.get(path());
    if (saved == null) {
      return;
    }
    try {
      // The application can have stricter rules than when it saved the value.
      value = parse(saved.getBytes(ISO_8859_1), true, check);
      stored = true;
    } catch (RuntimeException | Error e) {
      checked(
          path(), new InvalidValueException(path(), 0, "in the local copy: " + e.getMessage(), e));
    }
  }

  /**
   * {@return the newest valid value, or the initial one} Does not wait.
   *
   * @throws QuorateException if there is neither. The message says why
   */
  @Override
  public T get() {
    T over = overlay;
    if (over != null) {
      noteUse(path());
      return over;
    }
    T now = value;
    if (now == null) {
      throw notReady();
    }
    if (now == initial && !wasReadEarly) {
      wasReadEarly = true;
    }
    return now;
  }

  /**
   * Adds a listener for changes.
   *
   * @param listener gets the loaded value, if any, and then each new valid value. After a deletion,
   *     it gets the initial value, if any
   * @return this
   */
  public Config<T> onChange(Consumer<? super T> listener) {
    hasListener = true;
    addListener(listener);
    return this;
  }

  @Override
  protected @Nullable T present() {
    return overlay != null ? overlay : stored ? value : null;
  }

  @Override
  @Nullable T settled() {
    return value;
  }

  @Override
  Map<String, byte[]> valuesIn(Map<String, String> entries) {
    String saved = entries.get(path());
    return saved == null ? Map.of() : Map.of(path(), saved.getBytes(ISO_8859_1));
  }

  @Override
  Verdict check(Values candidate) {
    Key whole = Key.of(path());
    byte[] data = Documents.dataOf(candidate.znodes().get(path()));
    if (initial == null && !candidate.znodes().containsKey(path())) {
      return Verdict.rejected(whole, "must exist, because the application cannot start without it");
    }
    T proposed = open(candidate, false);
    Object format = codec;
    boolean isChecked = validates || (format != Codec.TEXT && format != Codec.BYTES);
    Verdict verdict =
        Verdict.of(Set.of(path()), value == null ? Use.START : Use.LIVE, value != null, isChecked);
    return data == null
        ? verdict.with(List.of(Verdict.Fallback.of(whole, initial, "its code")))
        : withIgnoredFields(
            verdict, Documents.dataOf(candidate.stored().get(path())), data, proposed);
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
            .map(field -> new Key(path(), field))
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
  Fault faultOf(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof ConfigBindException declared) {
        return new Fault(new Key(path(), declared.key()), "is not " + declared.expected());
      } else if (each instanceof MismatchedInputException mismatch
          && mismatch.getTargetType() != null) {
        String field =
            mismatch.getPath().stream()
                .flatMap(it -> Stream.ofNullable(it.getFieldName()))
                .collect(Collectors.joining("."));
        return new Fault(
            new Key(path(), field),
            "is missing or no valid " + mismatch.getTargetType().getSimpleName());
      }
    }
    return new Fault(Key.of(path()), "is invalid: its codec or check " + Fault.threw(failure));
  }

  @Override
  T open(Values candidate, boolean isInUse) {
    Znode proposed = candidate.znodes().get(path());
    if (proposed == null && initial != null) {
      return initial;
    }
    // A candidate in use has passed the check, which may be slow.
    return parse(Documents.dataOf(proposed), isInUse, isInUse ? any -> {} : check);
  }

  @Override
  @Nullable T store(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    Znode found = znodes.get(path());
    copied = found;
    if (found == null || isUnset(found)) {
      checked(path(), initial == null ? absent() : null);
      rejection = initial == null ? new Fault(Key.of(path()), "does not exist") : null;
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
    T next = read(path(), found, each -> parse(each.data(), true, check));
    rejection =
        next == null ? faultOf(problem().map(Throwable::getCause).orElseGet(this::absent)) : null;
    if (next != null) {
      value = next;
      lastValid = Map.of(path(), new String(decode(Codec.BYTES, found), ISO_8859_1));
      stored = true;
    }
    return next;
  }

  private T parse(byte @Nullable [] data, boolean isKept, Consumer<? super T> checking) {
    Function<byte[], T> decoder =
        plain -> {
          T read = codec.decode(plain);
          checking.accept(read);
          return read;
        };
    byte[] bytes = Objects.requireNonNullElse(data, new byte[0]);
    return decrypts
        ? Decryption.of(client).read(path(), bytes, isKept, decoder)
        : decoder.apply(bytes);
  }

  @Override
  protected boolean isComplete() {
    return value != null || overlay != null;
  }

  /** Whether the znode may exist only as the parent of others. */
  private boolean isUnset(Znode found) {
    return found.data() == null && initial != null;
  }

  private InvalidValueException absent() {
    return new InvalidValueException(
        path(),
        0,
        "it does not exist. Write the first value with set(value), or use initially(value)",
        null);
  }

  /**
   * Stores a value.
   *
   * @param newValue must pass the check of {@link #validate}, whose exception the caller gets
   * @return the new version
   * @throws io.quorate.recipes.CodecException if the value cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public long set(T newValue) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> setAsync(newValue));
  }

  /**
   * {@return the result of {@link #set} as a future}
   *
   * @param newValue must pass the check of {@link #validate}, whose exception the caller gets
   */
  public CompletableFuture<Long> setAsync(T newValue) {
    return CompletableFuture.completedFuture(newValue)
        .thenApply(this::encoded)
        .thenCompose(
            data ->
                write(
                    isDocument() && Documents.formatOf(path(), data) != Documents.Format.TEXT
                        ? slow()
                        : Runnable::run,
                    current -> data))
        .thenApply(now -> (long) now.stat().version());
  }

  /**
   * Computes a new value from the present one and stores it. If another client was faster, this
   * starts again with the newer value.
   *
   * @param change runs on a thread of the client, possibly several times
   * @return the new value
   * @throws InvalidValueException if there is neither a stored nor an initial value
   * @throws io.quorate.recipes.CodecException if the present data is not a value, or the new value
   *     cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public T update(UnaryOperator<T> change) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> updateAsync(change));
  }

  /**
   * {@return the result of {@link #update} as a future}
   *
   * @param change runs on a thread of the client, possibly several times
   */
  public CompletableFuture<T> updateAsync(UnaryOperator<T> change) {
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
        .thenApply(written -> decode(codec, written));
  }

  /** Returns an executor for functions of the application, which may take long. */
  private Executor slow() {
    return client.spi().newSerialExecutor("a write of " + this);
  }

  private byte[] encoded(T next) {
    if (decrypts) {
      Decryption.of(client).checkWrite(path(), next);
    }
    check.accept(next);
    return codec.encode(next);
  }

  private CompletableFuture<Znode> write(
      Executor executor, Function<@Nullable Znode, byte[]> change) {
    // For the first attempt. The next one reads, because the copy may be outdated.
    AtomicReference<@Nullable Znode> known = new AtomicReference<>(copied);
    return new Attempts(client, toString())
        .repeat(
            inTime -> {
              Znode copy = known.getAndSet(null);
              return (copy == null
                      ? Futures.<@Nullable Znode>orIfGone(inTime.getAsync(path()), null)
                      : CompletableFuture.<@Nullable Znode>completedFuture(copy))
                  .thenComposeAsync(
                      current -> release(inTime, current, change.apply(current)), executor);
            })
        .thenCompose(written -> shown(written.zxid()).thenApply(done -> written));
  }

  private CompletableFuture<Znode> release(
      QuorateClient inTime, @Nullable Znode current, byte[] data) {
    if (isDocument()) {
      Documents.check(path(), Documents.dataOf(current), data);
    }
    return ValueWrites.replace(
        inTime, new ReleaseLabel(ReleaseLabel.PLAIN, "", ""), path(), current, data, List.of());
  }

  /** Whether the syntax is checked. Any other codec defines its own format. */
  private boolean isDocument() {
    Object used = codec;
    return used == Codec.TEXT
        || (used == Codec.BYTES && Documents.formatOf(path()) != Documents.Format.TEXT);
  }
}
