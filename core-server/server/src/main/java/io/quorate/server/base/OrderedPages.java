package io.quorate.server.base;

import java.util.Arrays;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * An ordered map as a copy-on-write B+ tree. Compared with a {@code TreeMap}, a view costs O(1)
 * while writes continue, and an entry takes 8 to 16 bytes instead of 40.
 *
 * <p>The entries of the map are called slots. They contain their own keys, which are compared as
 * unsigned bytes. A map is represented by its root page, which is null for an empty map. Methods
 * that change a map return the new root, and do not change pages that an open view can see ({@link
 * Generations}). Empty pages are removed. Pages with few slots have small arrays and are not
 * merged.
 *
 * <p>In a large map, reading a slot usually misses the processor's cache. So a page keeps the
 * <em>head</em> of each key: the four bytes after the prefix that all keys of the page share. A
 * search compares heads, and compares whole keys only if their heads are equal (Graefe and Larson,
 * "B-tree indexes and CPU caches", 2001).
 *
 * <p>Only one thread may change maps. Other threads may read a pinned root.
 *
 * @param <S> type of the slots
 */
public abstract class OrderedPages<S> {
  /** Maximum number of slots in a leaf page, and of pages below an inner page. */
  private static final int PAGE_SLOTS = 64;

  /** Approximate memory of a page without its slots, and of each slot. */
  private static final long PAGE_BYTES = 96;

  private static final long SLOT_BYTES = 12;

  private static final int FIRST_CAPACITY = 4;

  /** A plain loop compares keys up to this length. A deep path has thousands of them. */
  private static final int SHORT_KEY_BYTES = 8;

  private static final Object[] NONE = {};

  private final Generations generations;

  protected OrderedPages(Generations generations) {
    this.generations = generations;
  }

  /** Returns the array that contains the key of a slot. */
  protected abstract byte[] keyArray(S slot);

  /** Returns the index of the key's first byte in its array. */
  protected int keyFrom(byte[] array) {
    return 0;
  }

  /** Returns the index after the key's last byte in its array. */
  protected int keyTo(byte[] array) {
    return array.length;
  }

  /** A page. For other classes it is only a reference to a map. */
  public static final class Page<S> {
    private final long stamp;
    private int count;

    /** The slots of a leaf page, or the first slot of each page below an inner page, in order. */
    private @Nullable Object[] slots;

    /** The pages below an inner page, in order; {@link #NONE} in a leaf page. */
    private @Nullable Object[] pages;

    /** All keys in {@link #slots} share a prefix of this length. */
    private int prefixLength;

    /** The head of each key in {@link #slots}. */
    private int[] heads;

    private Page(long stamp, boolean leaf) {
      this.stamp = stamp;
      slots = new Object[FIRST_CAPACITY];
      pages = leaf ? NONE : new Object[FIRST_CAPACITY];
      heads = new int[FIRST_CAPACITY];
    }

    /** Copies a page for a new generation. */
    private Page(long stamp, Page<S> original) {
      this.stamp = stamp;
      count = original.count;
      slots = original.slots.clone();
      pages = original.isLeaf() ? NONE : original.pages.clone();
      prefixLength = original.prefixLength;
      heads = original.heads.clone();
    }

    private boolean isLeaf() {
      return pages == NONE;
    }

    @SuppressWarnings("unchecked") // only pages are ever put there
    private Page<S> below(int at) {
      return (Page<S>) pages[at];
    }

    @SuppressWarnings("unchecked") // only slots of S are ever put there
    private S slot(int at) {
      return (S) slots[at];
    }

    /** Makes room for a slot at an index. */
    private void openGap(int at) {
      if (count == slots.length) {
        resize(Math.min(PAGE_SLOTS, count * 2));
      }
      moveRest(at, at + 1);
      count++;
    }

    private void remove(int at) {
      moveRest(at + 1, at);
      removeFrom(count - 1);
      if (slots.length > FIRST_CAPACITY && count <= slots.length / 4) {
        resize(slots.length / 2);
      }
    }

    private void removeFrom(int at) {
      Arrays.fill(slots, at, count, null);
      if (!isLeaf()) {
        Arrays.fill(pages, at, count, null);
      }
      count = at;
    }

    /** Moves the slot at {@code from} to {@code to}, together with all slots after it. */
    private void moveRest(int from, int to) {
      System.arraycopy(slots, from, slots, to, count - from);
      System.arraycopy(heads, from, heads, to, count - from);
      if (!isLeaf()) {
        System.arraycopy(pages, from, pages, to, count - from);
      }
    }

    private void resize(int capacity) {
      slots = Arrays.copyOf(slots, capacity);
      heads = Arrays.copyOf(heads, capacity);
      if (!isLeaf()) {
        pages = Arrays.copyOf(pages, capacity);
      }
    }
  }

  /** Finds the slot with a key; null if there is none. */
  public @Nullable S find(@Nullable Page<S> root, byte[] key, int from, int to) {
    if (root == null) {
      return null;
    }
    Page<S> page = root;
    while (!page.isLeaf()) {
      page = page.below(pageFor(page, key, from, to));
    }
    int at = position(page, key, from, to);
    return at >= 0 ? page.slot(at) : null;
  }

  /** Adds a slot. The key must be new. */
  public Page<S> insert(@Nullable Page<S> root, byte[] key, int from, int to, S slot) {
    Page<S> top = root == null ? newPage(true) : owned(root);
    if (top.count == PAGE_SLOTS) {
      Page<S> above = newPage(false);
      add(above, 0, top.slot(0), top);
      split(above, 0, key, from, to);
      top = above;
    }
    insertInto(top, key, from, to, slot);
    return top;
  }

  /** Adds a slot to a page that is not full, or below it. */
  private void insertInto(Page<S> page, byte[] key, int from, int to, S slot) {
    if (page.isLeaf()) {
      int at = position(page, key, from, to);
      Invariant.check(at < 0, "the key to insert is in the map already");
      add(page, -at - 1, slot, null);
      return;
    }
    int at = pageFor(page, key, from, to);
    link(page, at, owned(page.below(at)));
    if (page.below(at).count == PAGE_SLOTS) {
      split(page, at, key, from, to);
      at = pageFor(page, key, from, to);
    }
    insertInto(page.below(at), key, from, to, slot);
    link(page, at, page.below(at)); // the new slot may be its first
  }

  /** Adds a slot after all others, without a search. No view may see the map. */
  public Page<S> append(@Nullable Page<S> root, S slot) {
    Page<S> top = root == null ? newPage(true) : root;
    Page<S> next = appendBelow(top, slot);
    if (next == null) {
      return top;
    }
    Page<S> above = newPage(false);
    add(above, 0, top.slot(0), top);
    add(above, 1, slot, next);
    return above;
  }

  /** Returns the page that must follow the given one, which is full; null if there is none. */
  private @Nullable Page<S> appendBelow(Page<S> page, S slot) {
    Page<S> below = page.isLeaf() ? null : appendBelow(page.below(page.count - 1), slot);
    if (!page.isLeaf() && below == null) {
      return null;
    }
    Page<S> next = page.count == PAGE_SLOTS ? newPage(page.isLeaf()) : null;
    Page<S> into = next == null ? page : next;
    add(into, into.count, slot, below);
    return next;
  }

  /** Makes room for a key in a full page: moves the end of the page to a new one after it. */
  private void split(Page<S> above, int at, byte[] key, int from, int to) {
    Page<S> full = above.below(at);
    // Sequential znodes have rising keys. Do not leave half-empty pages behind them.
    boolean rising = compare(full.slot(PAGE_SLOTS - 1), key, from, to) < 0;
    int kept = rising ? PAGE_SLOTS - 1 : PAGE_SLOTS / 2;
    Page<S> right = newPage(full.isLeaf());
    for (int i = kept; i < PAGE_SLOTS; i++) {
      add(right, i - kept, full.slot(i), full.isLeaf() ? null : full.below(i));
    }
    full.removeFrom(kept);
    full.resize(kept);
    updateHeads(full, kept - 1); // with a new last key, the prefix may be longer
    add(above, at + 1, right.slot(0), right);
  }

  /** Replaces the slot with the same key, which must exist. */
  public Page<S> replace(Page<S> root, byte[] key, int from, int to, S slot) {
    Page<S> page = owned(root);
    if (page.isLeaf()) {
      int at = position(page, key, from, to);
      Invariant.check(at >= 0, "the key to replace is not in the map");
      page.slots[at] = slot;
    } else {
      int at = pageFor(page, key, from, to);
      link(page, at, replace(page.below(at), key, from, to, slot));
    }
    return page;
  }

  /** Removes the slot with a key, which must exist. */
  public @Nullable Page<S> remove(Page<S> root, byte[] key, int from, int to) {
    Page<S> page = removeBelow(root, key, from, to);
    while (!page.isLeaf() && page.count == 1) {
      page = page.below(0);
    }
    return page.count == 0 ? null : page;
  }

  /** Removes a slot below a page and returns the page or its copy, which may be empty. */
  private Page<S> removeBelow(Page<S> old, byte[] key, int from, int to) {
    Page<S> page = owned(old);
    if (page.isLeaf()) {
      int at = position(page, key, from, to);
      Invariant.check(at >= 0, "the key to remove is not in the map");
      page.remove(at);
      return page;
    }
    int at = pageFor(page, key, from, to);
    Page<S> below = removeBelow(page.below(at), key, from, to);
    if (below.count == 0) {
      page.remove(at);
    } else {
      link(page, at, below);
    }
    return page;
  }

  /** A cursor before the first slot. */
  public Cursor<S> all(@Nullable Page<S> root) {
    return new Cursor<>(root == null ? null : new Level<>(root, 0, null));
  }

  /** A cursor before the first slot whose key is greater than {@code key[from, to)}. */
  public Cursor<S> after(@Nullable Page<S> root, byte[] key, int from, int to) {
    return seek(root, key, from, to, 1);
  }

  /** Returns a cursor before the first slot whose key is equal to this one or greater. */
  public Cursor<S> atOrAfter(@Nullable Page<S> root, byte[] key) {
    return seek(root, key, 0, key.length, 0);
  }

  private Cursor<S> seek(@Nullable Page<S> root, byte[] key, int from, int to, int equalSkipped) {
    if (root == null) {
      return new Cursor<>(null);
    }
    Page<S> page = root;
    Level<S> above = null;
    while (!page.isLeaf()) {
      int at = pageFor(page, key, from, to);
      above = new Level<>(page, at + 1, above);
      page = page.below(at);
    }
    int at = position(page, key, from, to);
    return new Cursor<>(new Level<>(page, at >= 0 ? at + equalSkipped : -at - 1, above));
  }

  /** The position of a cursor in a page, and in the pages above it. */
  private static final class Level<S> {
    final Page<S> page;
    int next;
    final @Nullable Level<S> above;

    Level(Page<S> page, int next, @Nullable Level<S> above) {
      this.page = page;
      this.next = next;
      this.above = above;
    }
  }

  /** Iterates over slots in key order. The map must not change meanwhile unless it is pinned. */
  public static final class Cursor<S> {
    private @Nullable Level<S> level;

    private Cursor(@Nullable Level<S> level) {
      this.level = level;
    }

    public boolean hasNext() {
      return leaf() != null;
    }

    public S next() {
      Level<S> leaf = leaf();
      if (leaf == null) {
        throw new NoSuchElementException("no slot left");
      }
      return leaf.page.slot(leaf.next++);
    }

    /** Moves to the leaf page with the next slot; null if there is none. */
    private @Nullable Level<S> leaf() {
      Level<S> at = level;
      while (at != null && (at.next == at.page.count || !at.page.isLeaf())) {
        at = at.next == at.page.count ? at.above : new Level<>(at.page.below(at.next++), 0, at);
      }
      level = at;
      return at;
    }
  }

  private Page<S> owned(Page<S> page) {
    if (!generations.isShared(page.stamp)) {
      return page;
    }
    generations.views().retire(page.stamp, PAGE_BYTES + SLOT_BYTES * page.slots.length);
    return new Page<>(generations.current(), page);
  }

  private Page<S> newPage(boolean leaf) {
    return new Page<>(generations.current(), leaf);
  }

  /**
   * Adds a slot to a page that is not full.
   *
   * @param below the page that begins with the slot; null in a leaf page
   */
  private void add(Page<S> page, int at, S slot, @Nullable Page<S> below) {
    page.openGap(at);
    page.slots[at] = slot;
    if (!page.isLeaf()) {
      page.pages[at] = below;
    }
    updateHeads(page, at);
  }

  /** Updates an inner page after a page below it was copied or changed. */
  private void link(Page<S> page, int at, Page<S> below) {
    // Usually both are unchanged, and each store would cause work for the garbage collector.
    if (page.pages[at] != below || page.slots[at] != below.slots[0]) {
      page.pages[at] = below;
      page.slots[at] = below.slots[0];
      updateHeads(page, at);
    }
  }

  // --- search within a page ----------------------------------------------------------------------

  /** Computes the head of a changed slot, or all heads if the page has another prefix now. */
  private void updateHeads(Page<S> page, int changed) {
    int last = page.count - 1;
    int before = page.prefixLength;
    if (changed == 0 || changed == last) { // these two keys determine the prefix
      page.prefixLength = sharedLength(keyArray(page.slot(0)), keyArray(page.slot(last)));
    }
    if (page.prefixLength == before) {
      updateHead(page, changed);
      return;
    }
    for (int at = 0; at <= last; at++) {
      updateHead(page, at);
    }
  }

  private void updateHead(Page<S> page, int at) {
    byte[] array = keyArray(page.slot(at));
    page.heads[at] = head(array, keyFrom(array) + page.prefixLength, keyTo(array));
  }

  /** Length of the prefix that the keys in two arrays share. */
  private int sharedLength(byte[] a, byte[] b) {
    int mismatch = Arrays.mismatch(a, keyFrom(a), keyTo(a), b, keyFrom(b), keyTo(b));
    return mismatch < 0 ? keyTo(a) - keyFrom(a) : mismatch;
  }

  /** The first four bytes of {@code key[from, to)}, padded with zeros. */
  private static int head(byte[] key, int from, int to) {
    int head = 0;
    for (int i = 0; i < Integer.BYTES; i++) {
      head = head << 8 | (from + i < to ? key[from + i] & 0xFF : 0);
    }
    return head;
  }

  /** Index of the page below an inner page where a key belongs. */
  private int pageFor(Page<S> page, byte[] key, int from, int to) {
    int at = position(page, key, from, to);
    return at >= 0 ? at : Math.max(0, -at - 2);
  }

  /** Index of the slot with a key; otherwise -(insertion point) - 1. */
  private int position(Page<S> page, byte[] key, int from, int to) {
    int head = head(key, from + page.prefixLength, to);
    int low = 0;
    int high = page.count - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order =
          page.heads[middle] == head
              ? compare(page.slot(middle), key, from, to)
              : Integer.compareUnsigned(page.heads[middle], head);
      if (order < 0) {
        low = middle + 1;
      } else if (order > 0) {
        high = middle - 1;
      } else {
        return middle;
      }
    }
    // The search assumed that the key starts with the page's prefix. Otherwise, the key sorts
    // before or after all slots.
    int order = comparePrefix(page, key, from, to);
    if (order != 0) {
      low = order < 0 ? page.count : 0;
    }
    return -low - 1;
  }

  /** Compares the key of a slot with {@code key[from, to)}. */
  private int compare(S slot, byte[] key, int from, int to) {
    byte[] array = keyArray(slot);
    int start = keyFrom(array);
    int length = keyTo(array) - start;
    if (length > SHORT_KEY_BYTES) {
      return Arrays.compareUnsigned(array, start, start + length, key, from, to);
    }
    for (int i = 0; i < length && from + i < to; i++) {
      if (array[start + i] != key[from + i]) {
        return Byte.compareUnsigned(array[start + i], key[from + i]);
      }
    }
    return length - (to - from);
  }

  /** Compares the prefix of a page with the beginning of {@code key[from, to)}. */
  private int comparePrefix(Page<S> page, byte[] key, int from, int to) {
    int length = page.prefixLength;
    if (length == 0) {
      return 0;
    }
    byte[] array = keyArray(page.slot(0));
    int start = keyFrom(array);
    return Arrays.compareUnsigned(
        array, start, start + length, key, from, Math.min(to, from + length));
  }
}
