package io.quorate.server.audit;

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
 * is full, new entries replace the oldest ones. While the audit log is far behind, new entries lose
 * their data, so that large values cannot push its unread entries out.
 *
 * <p>Entries are stored as bytes in a ring of pages that are used again. So the garbage collector
 * has no long-lived objects to copy. Thread-safe.
 */
public final class Journal {
  /** Holds the longest possible entry. */
  private static final int PAGE_BYTES = 256 << 10;

  /** The audit log is far behind if this part of the pages lies ahead of it. */
  private static final int BEHIND_PART = 4;

  // Each record of a page has a type, a length and its bytes. An actor counts for all entries after
  // it.
  private static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final byte ACTOR = 0;
  private static final byte ENTRY = 1;
  private static final byte AUDITED_ENTRY = 2;

  private final int pagesMax;

  // Guarded by this. The newest page is the last one.
  private final List<Page> pages = new ArrayList<>();
  private final ByteWriter encoded = new ByteWriter(256);
  private Actor lastActor = Actor.ENSEMBLE;
  private long droppedPages;

  /** How many entries were added for the audit log. */
  private long audited;

  /** How many of these entries the audit log has read or lost. */
  private long taken;

  /**
   * @param firstMillis the time of its first entry
   * @param auditedBefore the number of entries for the audit log in all earlier pages
   */
  private record Page(long firstMillis, long auditedBefore, ByteWriter records) {}

  /** An entry of which only the path is decoded. */
  private record Stored(String path, Actor actor, boolean isAudited, ByteReader rest) {
    JournalEntry decode() {
      return JournalEntry.read(path, actor, rest);
    }
  }

  /**
   * Entries for the audit log.
   *
   * @param lost the number of entries before these that were replaced unread
   */
  record Unread(long lost, List<JournalEntry> entries) {}

  /** Creates a journal that grows to this size. */
  public Journal(long bytesMax) {
    pagesMax = (int) Math.max(BEHIND_PART, bytesMax / PAGE_BYTES);
  }

  synchronized void add(JournalEntry entry, boolean isAudited) {
    int behind = pages.size() - 1 - pagesMax / BEHIND_PART;
    boolean isFarBehind = behind >= 0 && pages.get(behind + 1).auditedBefore() > taken;
    encoded.reset();
    (isFarBehind ? entry.withoutData() : entry).write(encoded);
    byte[] actor = entry.actor().equals(lastActor) ? null : entry.actor().encode();
    ByteWriter page = pages.isEmpty() ? null : pages.get(pages.size() - 1).records();
    int bytes = 2 * HEADER_BYTES + encoded.length() + (actor == null ? 0 : actor.length);
    if (page == null || page.length() + bytes > PAGE_BYTES) {
      page = beginPage(entry.timeMillis());
      actor = entry.actor().encode();
    }
    if (actor != null) {
      page.putByte(ACTOR).putBytes(actor);
      lastActor = entry.actor();
    }
    page.putByte(isAudited ? AUDITED_ENTRY : ENTRY).putContent(encoded);
    audited += isAudited ? 1 : 0;
  }

  private ByteWriter beginPage(long timeMillis) {
    ByteWriter records;
    if (pages.size() < pagesMax) {
      records = new ByteWriter(PAGE_BYTES);
    } else {
      records = pages.remove(0).records();
      records.reset();
      droppedPages++;
    }
    pages.add(new Page(timeMillis, audited, records));
    return records;
  }

  /** Returns how many entries {@link #takeAudited} has taken, including the lost ones. */
  synchronized long takenCount() {
    return taken;
  }

  /** Returns the next entries for the audit log. */
  Unread takeAudited() {
    long read;
    byte[] bytes;
    synchronized (this) {
      if (taken == audited) {
        return new Unread(0, List.of());
      }
      int index = pages.size() - 1;
      while (index > 0 && pages.get(index).auditedBefore() > taken) {
        index--;
      }
      read = taken - pages.get(index).auditedBefore(); // negative if entries were lost
      bytes = copyOf(pages.get(index));
      taken = index == pages.size() - 1 ? audited : pages.get(index + 1).auditedBefore();
    }
    return new Unread(
        Math.max(0, -read),
        split(bytes).stream()
            .filter(Stored::isAudited)
            .skip(Math.max(0, read))
            .map(Stored::decode)
            .toList());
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
          private final Deque<Stored> ofPage = new ArrayDeque<>();
          private long nextPage = newestPage();

          @Override
          public boolean hasNext() {
            byte[] page;
            while (ofPage.isEmpty() && (page = copyOfPage(nextPage--)) != null) {
              split(page).stream().filter(entry -> paths.test(entry.path())).forEach(ofPage::push);
            }
            return !ofPage.isEmpty();
          }

          @Override
          public JournalEntry next() {
            return ofPage.pop().decode();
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
    return page.records().toBytes(0, page.records().length());
  }

  /** Returns the entries of a page, oldest first. */
  private static List<Stored> split(byte[] page) {
    List<Stored> entries = new ArrayList<>();
    Actor actor = Actor.ENSEMBLE;
    for (ByteBuffer in = ByteBuffer.wrap(page); in.hasRemaining(); ) {
      byte type = in.get();
      int end = in.getInt() + in.position();
      ByteReader record = new ByteReader(page, in.position(), end);
      if (type == ACTOR) {
        actor = Actor.decode(record);
      } else {
        entries.add(new Stored(record.readString(), actor, type == AUDITED_ENTRY, record));
      }
      in.position(end);
    }
    return entries;
  }
}
