package io.quorate.recipes.config;

import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.config.internal.format.RecordBinding;
import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.config.internal.secret.Decryption;
import io.quorate.recipes.internal.ConfigZnodes;
import io.quorate.recipes.internal.Waits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Settings below one path that every process keeps in memory, and that can change together.
 *
 * <p>The key of a text is the path of its znode below the path of the tree, such as {@code db/url}.
 * A znode that exists only as a parent is a folder and not a key, even while it has no children.
 * Names that begin with a dot are left out.
 *
 * <p>Data that is not UTF-8 is a {@link #problem}. Its key keeps the last valid text.
 *
 * <p>It decrypts {@link Secrets}. If that fails, all keys keep their texts. An update of a
 * decrypted key throws {@link IllegalStateException} unless the new text is one encrypted value.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class ConfigTree extends FollowedConfig<ConfigTree, ConfigSnapshot>
    implements Supplier<ConfigSnapshot> {
  /** An application can build keys from its input. */
  private static final int ASKED_MAX = 10_000;

  private volatile @Nullable ConfigSnapshot snapshot;

  /**
   * The czxids of the unwritten znodes that were seen with children. Their stats do not always show
   * this, because the tree does not read a znode again when its children change.
   */
  private volatile Set<Long> folders = Set.of();

  /** The newest texts among which no key was left out as invalid. */
  private volatile @Nullable Map<String, String> lastComplete;

  /** The texts of the snapshot before decryption. */
  private volatile Map<String, String> stored = Map.of();

  /** The keys for which the application has asked. The empty key stands for all. */
  private final Set<String> asked = ConcurrentHashMap.newKeySet();

  private boolean isValid = true;

  private boolean hasType;
  private Consumer<ConfigSnapshot> check = texts -> {};
  private Predicate<String> isValidated = key -> false;

  /**
   * Use {@code Quorate.configTree}.
   *
   * @param client the client that sends the requests
   * @param path the znode above the texts
   */
  public ConfigTree(QuorateClient client, String path) {
    super(client, "config tree", path);
  }

  /**
   * Checks the texts that are read, or proposed by a {@link Rollout}. If stored texts fail the
   * check, all keys keep their old texts.
   *
   * @param checking throws an exception if the texts are wrong. The writer of a rollout sees only
   *     its class, unless it is a {@link ConfigBindException}. The check must have no side effects,
   *     and can run on several threads at once
   * @return this
   */
  public ConfigTree validate(Consumer<? super ConfigSnapshot> checking) {
    setup.allow(this, "validate");
    check = check.andThen(checking);
    isValidated = key -> true;
    return this;
  }

  /**
   * As {@link #validate(Consumer)}, with the check that {@link #bind} succeeds. A rollout also
   * refuses a new key that no such record has. It takes the records for all keys in use, so read
   * any other key with {@link #get(String)}.
   *
   * @param type the class of the record, whose constructor can check further rules
   * @return this
   */
  public ConfigTree validate(Class<? extends Record> type) {
    setup.allow(this, "validate");
    check = check.andThen(texts -> texts.bind(type));
    isValidated = isValidated.or(key -> RecordBinding.binds(type, key));
    hasType = true;
    return this;
  }

  /**
   * Begins to load the texts in the background.
   *
   * @return this
   */
  public ConfigTree start() {
    setup.start(this);
    follow(() -> Optional.ofNullable(lastComplete), saved -> show(0, saved));
    return this;
  }

  /**
   * {@return a consistent snapshot of all keys} Does not wait.
   *
   * @throws UnavailableException if nothing is loaded yet
   */
  @Override
  public ConfigSnapshot get() {
    return read("");
  }

  /** Notes which keys the application reads, because a stage needs evidence for them. */
  private ConfigSnapshot read(String key) {
    if (!asked.contains(key)) {
      asked.add(asked.size() < ASKED_MAX ? key : "");
    }
    ConfigSnapshot over = overlay;
    if (over != null && asked.contains(key)) {
      noteUse(ZnodePath.pathOf(path(), key));
    }
    ConfigSnapshot now = over == null ? snapshot : over;
    if (now == null) {
      throw notReady();
    }
    return now;
  }

  /**
   * {@return the text of a key; empty if there is none}
   *
   * @param key for example {@code db/url}
   * @throws UnavailableException if nothing is loaded yet
   */
  public Optional<String> get(String key) {
    return read(key).get(key);
  }

  /**
   * {@return a record with the texts, see {@link ConfigSnapshot#bind}}
   *
   * @param <R> the type of the record
   * @param type the class of the record
   * @throws ConfigBindException if a key is missing, or its text does not fit the type
   * @throws UnavailableException if nothing is loaded yet
   */
  public <R extends Record> R bind(Class<R> type) {
    return get().bind(type);
  }

  /**
   * Adds a listener for changes.
   *
   * @param listener gets all texts when they are loaded, and after each change
   * @return this
   */
  public ConfigTree onChange(Consumer<? super ConfigSnapshot> listener) {
    hasListener = true;
    addListener(listener);
    return this;
  }

  @Override
  protected @Nullable ConfigSnapshot present() {
    return overlay == null ? snapshot : overlay;
  }

  @Override
  @Nullable ConfigSnapshot settled() {
    return snapshot;
  }

  @Override
  Map<String, byte[]> valuesIn(Map<String, String> entries) {
    Map<String, byte[]> values = new HashMap<>();
    entries.forEach(
        (key, text) -> values.put(ZnodePath.pathOf(path(), key), Codec.TEXT.encode(text)));
    return values;
  }

  @Override
  Verdict check(Values candidate) {
    List<String> paths = candidate.proposed().stream().filter(this::isKey).toList();
    if (paths.isEmpty()) {
      return Verdict.VALID;
    }
    var unused = open(candidate, false);
    Map<Use, Set<Key>> keys = new HashMap<>();
    Set<Key> unchecked = new HashSet<>();
    List<Verdict.Fallback> fallbacks = new ArrayList<>();
    for (String at : paths) {
      Use use = useOf(ZnodePath.keyOf(path(), at), !candidate.stored().containsKey(at));
      keys.computeIfAbsent(use, any -> new HashSet<>()).add(Key.of(at));
      if (use.reads() && !isValidated.test(ZnodePath.keyOf(path(), at))) {
        unchecked.add(Key.of(at));
      }
      if (use.reads() && !candidate.znodes().containsKey(at)) {
        fallbacks.add(Verdict.Fallback.of(Key.of(at), null, ""));
      }
    }
    return new Verdict(null, snapshot != null, keys, unchecked, fallbacks);
  }

  private Use useOf(String key, boolean isNew) {
    boolean isDeclared = hasType && isValidated.test(key);
    boolean readsAll = !hasType && (hasListener || asked.contains("") || snapshot == null);
    if (isDeclared || readsAll || asked.contains(key)) {
      return snapshot == null ? Use.START : Use.LIVE;
    }
    return isNew && hasType ? Use.UNKNOWN : Use.UNREAD;
  }

  @Override
  Fault faultOf(Throwable failure) {
    if (failure instanceof ConfigBindException binding) {
      return new Fault(
          Key.of(ZnodePath.pathOf(path(), binding.key())),
          "is missing or not " + binding.expected());
    }
    return failure instanceof InvalidValueException invalid
        ? new Fault(Key.of(invalid.path()), "cannot be decoded or decrypted")
        : new Fault(null, "the check of " + path() + " " + Fault.threw(failure));
  }

  @Override
  ConfigSnapshot open(Values candidate, boolean isInUse) {
    SortedMap<String, Znode> znodes = new TreeMap<>(candidate.znodes());
    Map<String, String> texts = new TreeMap<>();
    znodes.forEach(
        (at, znode) -> {
          if (isKey(at) && znode.data() != null && !isFolder(at, znode.stat(), znodes)) {
            String key = ZnodePath.keyOf(path(), at);
            try {
              texts.put(key, decode(Codec.TEXT, znode));
            } catch (CodecException e) {
              if (candidate.proposed().contains(at)) {
                throw new InvalidValueException(at, candidate.zxid(), Texts.of(e), e);
              }
              texts.computeIfAbsent(key, stored::get);
            }
          }
        });
    return validated(decrypted(candidate.zxid(), texts, null, isInUse));
  }

  private boolean isKey(String at) {
    return !at.equals(path()) && !ConfigZnodes.isSkipped(ZnodePath.keyOf(path(), at));
  }

  @Override
  @Nullable ConfigSnapshot store(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    ConfigSnapshot was = snapshot;
    if (was != null && lastComplete != null && changes.isEmpty()) {
      if (isValid) {
        snapshot = new ConfigSnapshot(zxid, was.values(), was.secretKeys());
      }
      return null;
    }
    for (ZnodeChange change : changes) {
      Znode now = change.now();
      if (now == null || now.data() == null) {
        checked(change.path(), null);
      }
    }
    Set<String> invalid = new HashSet<>();
    ConfigSnapshot now = show(zxid, values(new TreeMap<>(znodes), invalid));
    if (now == null) {
      return null;
    }
    rejection =
        changes.stream()
            .filter(each -> invalid.contains(ZnodePath.keyOf(path(), each.path())))
            .map(each -> new Fault(Key.of(each.path()), "is not UTF-8"))
            .findFirst()
            .orElse(null);
    if (stored.keySet().containsAll(invalid)) {
      lastComplete = stored;
    }
    boolean isNews =
        was == null
            || !was.values().equals(now.values())
            || changes.stream()
                .anyMatch(each -> now.values().containsKey(ZnodePath.keyOf(path(), each.path())));
    return isNews ? now : null;
  }

  /**
   * Returns null and keeps the whole snapshot if a text cannot be decrypted, or the check fails.
   */
  private @Nullable ConfigSnapshot show(long zxid, Map<String, String> texts) {
    try {
      snapshot = validated(decrypted(zxid, texts, snapshot, true));
    } catch (RuntimeException | Error e) {
      isValid = false;
      rejection = faultOf(e);
      checked(
          "texts",
          e instanceof InvalidValueException invalid
              ? invalid
              : new InvalidValueException(path(), zxid, Texts.of(e), e));
      return null;
    }
    isValid = true;
    checked("texts", null);
    stored = texts;
    return snapshot;
  }

  private ConfigSnapshot validated(ConfigSnapshot texts) {
    try {
      check.accept(texts);
      return texts;
    } catch (RuntimeException | Error e) {
      // Binding hides secrets by itself.
      if (texts.secretKeys().isEmpty() || e instanceof ConfigBindException) {
        throw e;
      }
      throw Decryption.hidden(e);
    }
  }

  /** Takes the unchanged texts from the snapshot {@code was}, if there is one. */
  private ConfigSnapshot decrypted(
      long zxid, Map<String, String> texts, @Nullable ConfigSnapshot was, boolean isKept) {
    SortedMap<String, String> values = new TreeMap<>(texts);
    Set<String> secretKeys = new HashSet<>();
    for (Map.Entry<String, String> entry : values.entrySet()) {
      String key = entry.getKey();
      String text = entry.getValue();
      if (was != null && text.equals(stored.get(key))) {
        was.get(key).ifPresent(entry::setValue);
      } else if (decrypts) {
        String at = ZnodePath.pathOf(path(), key);
        try {
          entry.setValue(
              Decryption.of(client).read(at, Codec.TEXT.encode(text), isKept, Codec.TEXT::decode));
        } catch (RuntimeException e) {
          throw new InvalidValueException(at, zxid, String.valueOf(e.getMessage()), e);
        }
      }
      if (!text.equals(entry.getValue())) {
        secretKeys.add(key);
      }
    }
    return new ConfigSnapshot(zxid, values, secretKeys);
  }

  @Override
  protected boolean isComplete() {
    return snapshot != null || overlay != null;
  }

  private SortedMap<String, String> values(SortedMap<String, Znode> znodes, Set<String> invalid) {
    SortedMap<String, String> values = new TreeMap<>();
    Set<Long> found = new HashSet<>();
    znodes.forEach(
        (at, znode) -> {
          String key = ZnodePath.keyOf(path(), at);
          if (!isKey(at) || znode.data() == null) {
            return;
          }
          if (isFolder(at, znode.stat(), znodes)) {
            found.add(znode.stat().czxid());
            return;
          }
          String text = read(at, znode, each -> decode(Codec.TEXT, each));
          if (text != null) {
            values.put(key, text);
          } else {
            invalid.add(key);
            values.computeIfAbsent(key, stored::get);
          }
        });
    folders = found;
    return values;
  }

  private boolean isFolder(String at, ZnodeStat stat, SortedMap<String, Znode> znodes) {
    // 0 is the character after the slash.
    return ConfigZnodes.isFolder(
        stat, folders.contains(stat.czxid()) || !znodes.subMap(at + "/", at + "0").isEmpty());
  }

  /**
   * Stores texts as one release. Texts that are stored already stay as they are.
   *
   * @param values the texts by key; together at most 1 MiB
   * @throws IllegalArgumentException if the map is empty, or a key or a text is invalid
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void update(Map<String, String> values) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> updateAsync(values));
  }

  /**
   * {@return a future that completes when {@link #update} would return}
   *
   * @param values the texts by key; together at most 1 MiB
   */
  public CompletableFuture<Void> updateAsync(Map<String, String> values) {
    if (values.isEmpty()) {
      throw new IllegalArgumentException("an update has at least one key");
    }
    if (values.containsKey("")) {
      throw new IllegalArgumentException("config key '': it is empty");
    }
    Draft draft = new Releases(client, path()).draft();
    values.forEach((key, text) -> draft.put(key, bytesOf(key, text)));
    return draft.store().thenCompose(outcome -> shown(outcome.zxid()));
  }

  private byte[] bytesOf(String key, String text) {
    if (decrypts) {
      Decryption.of(client).checkWrite(ZnodePath.pathOf(path(), key), text);
    }
    try {
      return Codec.TEXT.encode(Objects.requireNonNull(text, key));
    } catch (CodecException e) {
      throw new IllegalArgumentException("config key '" + key + "': " + e.getMessage(), e);
    }
  }
}
