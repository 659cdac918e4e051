package io.quorate.server.audit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.server.base.ByteReader;
import io.quorate.server.base.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The newest operations of the ensemble, in memory. The audit log and the console read it. When it
 * is full, new entries replace the oldest ones, so the writer never waits for a reader.
 *
 * <p>Entries are stored as bytes in a ring of pages that are used again. As objects, they would
 * cost the garbage collector more time than the writes themselves. Thread-safe.
 */
public final class Journal {
  /** Holds the longest possible entry. */
  private static final int PAGE_BYTES = 256 << 10;

  private static final int PAGES_MIN = 2;

  /** The newest page is the last one. */
  @GuardedBy("this")
  private final List<Page> pages = new ArrayList<>();

  @GuardedBy("this")
  private final ByteWriter encoded = new ByteWriter(256);

  @GuardedBy("this")
  private long droppedPages;

  /** The number of all entries for the audit log so far. */
  @GuardedBy("this")
  private long audited;

  private final long pagesMax;

  /**
   * @param auditedBefore the number of entries for the audit log in all earlier pages
   * @param entries for each entry: whether it is audited, its length, its bytes
   */
  private record Page(long firstMillis, long auditedBefore, ByteWriter entries) {}

  /**
   * Entries for the audit log.
   *
   * @param lost the number of entries before these that were replaced unread
   */
  record Unread(long lost, List<JournalEntry> entries) {}

  /** Creates a journal that grows to this size. */
  public Journal(long bytesMax) {
    pagesMax = Math.max(PAGES_MIN, bytesMax / PAGE_BYTES);
  }

  synchronized void add(JournalEntry entry, boolean isAudited) {
    encoded.reset();
    entry.write(encoded);
    pageWithRoom(1 + Integer.BYTES + encoded.length(), entry.timeMillis())
        .putBoolean(isAudited)
        .putBytes(encoded.toBytes());
    audited += isAudited ? 1 : 0;
  }

  @GuardedBy("this")
  private ByteWriter pageWithRoom(int bytes, long timeMillis) {
    ByteWriter page = pages.isEmpty() ? null : pages.get(pages.size() - 1).entries();
    if (page != null && page.length() + bytes <= PAGE_BYTES) {
      return page;
    }
    if (pages.size() < pagesMax) {
      page = new ByteWriter(PAGE_BYTES);
    } else {
      page = pages.remove(0).entries();
      page.reset();
      droppedPages++;
    }
    pages.add(new Page(timeMillis, audited, page));
    return page;
  }

  /** Returns the next entries for the audit log, which has read or lost {@code count} so far. */
  Unread auditedAfter(long count) {
    long before;
    byte[] bytes;
    synchronized (this) {
      if (count == audited) {
        return new Unread(0, List.of());
      }
      int index = pages.size() - 1;
      while (index > 0 && pages.get(index).auditedBefore() > count) {
        index--;
      }
      before = pages.get(index).auditedBefore();
      bytes = copyOf(pages.get(index));
    }
    List<JournalEntry> entries =
        split(bytes, true).stream()
            .skip(Math.max(0, count - before))
            .map(in -> JournalEntry.read(in.readString(), in))
            .toList();
    return new Unread(Math.max(0, before - count), entries);
  }

  /**
   * Returns the entries from the newest to the oldest. If older ones are replaced meanwhile, the
   * stream ends earlier.
   *
   * @param paths selects entries by their path, which is much faster than a filter on the stream
   */
  public Stream<JournalEntry> newestFirst(Predicate<String> paths) {
    Iterator<JournalEntry> entries =
        new Iterator<>() {
          private final Deque<JournalEntry> ofPage = new ArrayDeque<>();
          private long nextPage = newestPage();

          @Override
          public boolean hasNext() {
            byte[] page;
            while (ofPage.isEmpty() && (page = copyOfPage(nextPage--)) != null) {
              for (ByteReader in : split(page, false)) {
                String path = in.readString();
                if (paths.test(path)) {
                  ofPage.push(JournalEntry.read(path, in));
                }
              }
            }
            return !ofPage.isEmpty();
          }

          @Override
          public JournalEntry next() {
            return ofPage.pop();
          }
        };
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(entries, Spliterator.ORDERED), false);
  }

  /** Returns the time of the oldest entry if older ones were replaced; otherwise 0. */
  public synchronized long truncatedAtMillis() {
    return droppedPages == 0 ? 0 : pages.get(0).firstMillis();
  }

  private synchronized long newestPage() {
    return droppedPages + pages.size() - 1;
  }

  private synchronized byte @Nullable [] copyOfPage(long number) {
    return number < droppedPages ? null : copyOf(pages.get((int) (number - droppedPages)));
  }

  private static byte[] copyOf(Page page) {
    return page.entries().toBytes(0, page.entries().length());
  }

  /** Returns a reader for each entry of a page, oldest first. */
  private static List<ByteReader> split(byte[] page, boolean onlyAudited) {
    List<ByteReader> entries = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(page); in.hasRemaining(); ) {
      boolean isAudited = in.get() != 0;
      int end = in.getInt() + in.position();
      if (isAudited || !onlyAudited) {
        entries.add(new ByteReader(page, in.position(), end));
      }
      in.position(end);
    }
    return entries;
  }
}
