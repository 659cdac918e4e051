package io.quorate.recipes.config;

import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.format.RecordBinding;
import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.config.internal.secret.Decryption;
import io.quorate.recipes.internal.disk.CopyKind;
import io.quorate.recipes.internal.follow.FollowedTree;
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
import org.jspecify.annotations.Nullable;

/** Reads, checks and writes the texts of a {@link ConfigTree}. */
final class ConfigTexts implements FollowedConfig.Content<ConfigSnapshot> {
  /** An application can build keys from its input. */
  private static final int ASKED_MAX = 10_000;

  private final QuorateClient client;
  private final String path;
  final FollowedConfig<ConfigSnapshot> followed;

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

  ConfigTexts(QuorateClient client, String path) {
    this.client = client;
    this.path = path;
    this.followed = new FollowedConfig<>(client, CopyKind.CONFIG_TREE, "config tree", path, this);
  }

  void validate(Consumer<? super ConfigSnapshot> checking) {
    check = check.andThen(checking);
    isValidated = key -> true;
  }

  void validate(Class<? extends Record> type) {
    check = check.andThen(texts -> texts.bind(type));
    isValidated = isValidated.or(key -> RecordBinding.binds(type, key));
    hasType = true;
  }

  void start() {
    followed.follow(() -> Optional.ofNullable(lastComplete), saved -> show(0, saved));
  }

  /** Notes which keys the application reads, because a stage needs evidence for them. */
  ConfigSnapshot read(String key) {
    if (!asked.contains(key)) {
      asked.add(asked.size() < ASKED_MAX ? key : "");
    }
    ConfigSnapshot over = followed.overlay;
    if (over != null && asked.contains(key)) {
      followed.noteUse(ZnodePath.pathOf(path, key));
    }
    ConfigSnapshot now = over == null ? snapshot : over;
    if (now == null) {
      throw followed.tree.notReady();
    }
    return now;
  }

  @Override
  public @Nullable ConfigSnapshot present() {
    return followed.overlay == null ? snapshot : followed.overlay;
  }

  @Override
  public @Nullable ConfigSnapshot settled() {
    return snapshot;
  }

  @Override
  public Map<String, byte[]> valuesIn(Map<String, String> entries) {
    Map<String, byte[]> values = new HashMap<>();
    entries.forEach(
        (key, text) -> values.put(ZnodePath.pathOf(path, key), Codec.TEXT.encode(text)));
    return values;
  }

  @Override
  public Verdict check(Values candidate) {
    List<String> paths = candidate.proposed().stream().filter(this::isKey).toList();
    if (paths.isEmpty()) {
      return Verdict.VALID;
    }
    var unused = open(candidate, false);
    Map<Use, Set<Key>> keys = new HashMap<>();
    Set<Key> unchecked = new HashSet<>();
    List<Verdict.Fallback> fallbacks = new ArrayList<>();
    for (String at : paths) {
      Use use = useOf(ZnodePath.keyOf(path, at), !candidate.stored().containsKey(at));
      keys.computeIfAbsent(use, any -> new HashSet<>()).add(Key.of(at));
      if (use.reads() && !isValidated.test(ZnodePath.keyOf(path, at))) {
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
    boolean readsAll = !hasType && (followed.hasListener || asked.contains("") || snapshot == null);
    if (isDeclared || readsAll || asked.contains(key)) {
      return snapshot == null ? Use.START : Use.LIVE;
    }
    return isNew && hasType ? Use.UNKNOWN : Use.UNREAD;
  }

  @Override
  public Fault faultOf(Throwable failure) {
    if (failure instanceof ConfigBindException binding) {
      return new Fault(
          Key.of(ZnodePath.pathOf(path, binding.key())), "is missing or not " + binding.expected());
    }
    return failure instanceof InvalidValueException invalid
        ? new Fault(Key.of(invalid.path()), "cannot be decoded or decrypted")
        : new Fault(null, "the check of " + path + " " + Fault.threw(failure));
  }

  @Override
  public ConfigSnapshot open(Values candidate, boolean isInUse) {
    SortedMap<String, Znode> znodes = new TreeMap<>(candidate.znodes());
    Map<String, String> texts = new TreeMap<>();
    znodes.forEach(
        (at, znode) -> {
          if (isKey(at) && znode.data() != null && !isFolder(at, znode.stat(), znodes)) {
            String key = ZnodePath.keyOf(path, at);
            try {
              texts.put(key, FollowedTree.decode(Documents.textCodec(at), znode));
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
    return !at.equals(path) && !ConfigZnodes.isSkipped(ZnodePath.keyOf(path, at));
  }

  @Override
  public @Nullable ConfigSnapshot store(
      long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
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
        followed.tree.checked(change.path(), null);
      }
    }
    Set<String> invalid = new HashSet<>();
    ConfigSnapshot now = show(zxid, values(new TreeMap<>(znodes), invalid));
    if (now == null) {
      return null;
    }
    followed.rejection =
        changes.stream()
            .filter(each -> invalid.contains(ZnodePath.keyOf(path, each.path())))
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
                .anyMatch(each -> now.values().containsKey(ZnodePath.keyOf(path, each.path())));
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
      followed.rejection = faultOf(e);
      followed.tree.checked(
          "texts",
          e instanceof InvalidValueException invalid
              ? invalid
              : new InvalidValueException(path, zxid, Texts.of(e), e));
      return null;
    }
    isValid = true;
    followed.tree.checked("texts", null);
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
      } else if (followed.decrypts) {
        String at = ZnodePath.pathOf(path, key);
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
  public boolean isComplete() {
    return snapshot != null || followed.overlay != null;
  }

  private SortedMap<String, String> values(SortedMap<String, Znode> znodes, Set<String> invalid) {
    SortedMap<String, String> values = new TreeMap<>();
    Set<Long> found = new HashSet<>();
    znodes.forEach(
        (at, znode) -> {
          String key = ZnodePath.keyOf(path, at);
          if (!isKey(at) || znode.data() == null) {
            return;
          }
          if (isFolder(at, znode.stat(), znodes)) {
            found.add(znode.stat().czxid());
            return;
          }
          String text =
              followed.tree.read(
                  at, znode, each -> FollowedTree.decode(Documents.textCodec(at), each));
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

  CompletableFuture<Void> updateAsync(Map<String, String> values) {
    if (values.isEmpty()) {
      throw new IllegalArgumentException("an update has at least one key");
    }
    if (values.containsKey("")) {
      throw new IllegalArgumentException("config key '': it is empty");
    }
    Draft draft = new Releases(client, path).draft();
    values.forEach((key, text) -> draft.put(key, bytesOf(key, text)));
    return draft.store().thenCompose(outcome -> followed.tree.shown(outcome.zxid()));
  }

  private byte[] bytesOf(String key, String text) {
    if (followed.decrypts) {
      Decryption.of(client).checkWrite(ZnodePath.pathOf(path, key), text);
    }
    try {
      return Codec.TEXT.encode(Objects.requireNonNull(text, key));
    } catch (CodecException e) {
      throw new IllegalArgumentException("config key '" + key + "': " + e.getMessage(), e);
    }
  }
}
