package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.file.CheckReport.Consequence;
import io.quorate.server.storage.file.CheckReport.Finding;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a segment file and finds its entries and its damage. It changes nothing. */
final class SegmentScan {
  private static final int WINDOW_BYTES = 256 << 10;
  private static final int SLOTS_WINDOW = 2048;

  private final String name;
  private final Disk.File file;
  private final SegmentHeader header;
  private final long fileLength;

  /** The slots from {@link #firstSlot} on. All slots of a large segment would take megabytes. */
  private final ByteBuffer slots = ByteBuffer.allocate(SLOTS_WINDOW * Identifier.BYTES);

  private int firstSlot = -SLOTS_WINDOW;

  /** Number of slots up to the last used one. Their entries were durable. */
  private final int slotsUsed;

  /** Number of entries that were durable, even if their slots are lost. */
  private final long marked;

  private final List<Finding> findings;
  private final LogIdentifiers entries;

  /** The offset of each record, and of the end. */
  private int[] offsets = new int[64];

  /** Intact entries that are not commands. */
  private final List<LogEntry> records = new ArrayList<>();

  private byte[] window;
  private long windowOffset;
  private int windowLength;

  private SegmentScan(String name, Disk.File file, SegmentHeader header, List<Finding> findings)
      throws IOException {
    this.name = name;
    this.file = file;
    this.header = header;
    this.findings = findings;
    this.fileLength = file.length();
    this.entries = new LogIdentifiers(header.predecessorZxid(), header.predecessorHash());
    this.slotsUsed = countUsedSlots();
    this.marked = EndMark.read(file, SegmentHeader.MARK_OFFSET);
    this.offsets[0] = (int) header.entriesOffset();
    this.window = new byte[(int) Math.min(WINDOW_BYTES, fileLength - offsets[0] + 1)];
  }

  /**
   * Scans a file.
   *
   * @param name of the file, for the findings
   * @param next header of the next segment, whose predecessor ends this one; null for the last one
   * @throws IllegalArgumentException if both headers are damaged, or the file is too short
   */
  static SegmentScan of(
      String name, Disk.File file, long expectedPredecessor, @Nullable SegmentHeader next)
      throws IOException {
    List<Finding> findings = new ArrayList<>();
    SegmentHeader header = readHeader(name, file, expectedPredecessor, findings);
    long length = file.length();
    Expect.that(
        length >= header.entriesOffset() && length <= Integer.MAX_VALUE,
        "length in [%d, 2^31) expected, found %d",
        header.entriesOffset(),
        length);
    SegmentScan scan = new SegmentScan(name, file, header, findings);
    boolean goesOn = true;
    while (goesOn && scan.count() < header.slotCapacity() && !scan.endsBefore(next)) {
      goesOn = scan.readEntry();
    }
    Expect.that(
        scan.count() > 0 || scan.marked > 0 || !scan.isBlank(SegmentHeader.COPY_OFFSET, -1),
        "a second header expected, found only zeros behind the first; any entries were lost");
    return scan;
  }

  /** Reads the header, or its copy if it is damaged. */
  static SegmentHeader readHeader(
      String name, Disk.File file, long expectedPredecessor, List<Finding> findings)
      throws IOException {
    SegmentHeader found = null;
    String problem = "";
    for (long offset : new long[] {0, SegmentHeader.COPY_OFFSET}) {
      try {
        SegmentHeader header = SegmentHeader.read(file, offset);
        Expect.that(
            header.predecessorZxid() == expectedPredecessor,
            "predecessor %s expected, found %s",
            Zxid.format(expectedPredecessor),
            Zxid.format(header.predecessorZxid()));
        found = found == null ? header : found;
      } catch (IllegalArgumentException e) {
        problem = "header copy: " + e.getMessage();
        findings.add(new Finding(name, offset, Zxid.NONE, problem, Consequence.REPAIRED));
      }
    }
    if (found == null) {
      throw new IllegalArgumentException("both copies of the header are damaged; " + problem);
    }
    return found;
  }

  private boolean endsBefore(@Nullable SegmentHeader next) {
    return next != null
        && next.predecessorZxid() == entries.lastZxid()
        && next.predecessorHash() == entries.lastHash();
  }

  /** Reads the next entry; false if the log ends before it. */
  private boolean readEntry() throws IOException {
    int slot = count();
    int offset = offsets[slot];
    Identifier identifier = plausible(slot, offset);
    int bodyLength = loadLength(offset);
    int start = (int) (offset - windowOffset);
    String problem =
        bodyLength < 0
            ? "no entry record (length out of range)"
            : EntryRecord.problem(
                window, start, bodyLength, entries.lastZxid(), entries.lastHash());
    boolean intact = problem.isEmpty();
    DamageVerdict verdict =
        DamageVerdict.of(
            identifier != null
                ? DamageVerdict.Content.INTACT
                : Identifier.isBlank(slots, loadSlot(slot))
                    ? DamageVerdict.Content.BLANK
                    : DamageVerdict.Content.DAMAGED,
            slot + 1 < slotsUsed || slot < marked,
            intact
                ? DamageVerdict.Content.INTACT
                : isBlank(offset, bodyLength)
                    ? DamageVerdict.Content.BLANK
                    : DamageVerdict.Content.DAMAGED,
            intact
                && identifier != null
                && identifier.zxid() == EntryRecord.zxid(window, start)
                && identifier.hash() == EntryRecord.hash(window, start));
    if (verdict == DamageVerdict.HOLE && identifier != null) {
      found(offset, identifier.zxid(), problem, Consequence.HOLE);
      add(identifier.zxid(), identifier.hash(), identifier.bodyLength());
      return true;
    }
    if (verdict == DamageVerdict.KEEP || verdict == DamageVerdict.REBUILD) {
      long zxid = EntryRecord.zxid(window, start);
      if (verdict == DamageVerdict.REBUILD && slot < slotsUsed) {
        long slotOffset = SegmentHeader.SLOTS_OFFSET + (long) slot * Identifier.BYTES;
        String what = "identifier damaged, rebuilt from the entry";
        found(slotOffset, zxid, what, Consequence.REPAIRED);
      }
      if (!EntryRecord.isCommands(window, start)) {
        records.add(EntryRecord.entry(window, start, bodyLength));
      }
      add(zxid, EntryRecord.hash(window, start), bodyLength);
      return true;
    }
    if (verdict == DamageVerdict.CUT) {
      found(offset, Zxid.NONE, problem + "; torn tail, cut", Consequence.CLEANED);
    } else if (verdict == DamageVerdict.LOST) {
      String what = intact ? "entry and identifier disagree" : problem + "; identifier damaged";
      found(
          offset,
          Zxid.NONE,
          what + "; an entry was durable here and nothing tells which",
          Consequence.REFUSED);
    }
    return false;
  }

  private void found(long offset, long zxid, String what, Consequence consequence) {
    findings.add(new Finding(name, offset, zxid, what, consequence));
  }

  private void add(long zxid, long hash, int bodyLength) {
    entries.append(zxid, hash);
    int count = count();
    if (count == offsets.length) {
      offsets = Arrays.copyOf(offsets, count * 2);
    }
    offsets[count] = offsets[count - 1] + EntryRecord.recordLength(bodyLength);
  }

  /**
   * The identifier in a slot; null if it is damaged, or cannot belong to an entry at this offset.
   */
  private @Nullable Identifier plausible(int slot, int offset) throws IOException {
    Identifier identifier = Identifier.read(slots, loadSlot(slot), slot, header.predecessorZxid());
    return identifier != null
            && identifier.zxid() > entries.lastZxid()
            && identifier.offset() == offset
            && identifier.bodyLength() >= LogEntry.BODY_HEADER_BYTES
            && identifier.bodyLength() <= EntryRecord.BODY_BYTES_MAX
            && offset <= Integer.MAX_VALUE - EntryRecord.recordLength(identifier.bodyLength())
        ? identifier
        : null;
  }

  /** Searches backwards, and skips a blank window at once. Most slots of a segment stay blank. */
  private int countUsedSlots() throws IOException {
    byte[] blank = new byte[slots.capacity()];
    int used = header.slotCapacity();
    while (used > 0) {
      int end = loadSlot(used - 1) + Identifier.BYTES;
      if (!Arrays.equals(slots.array(), 0, end, blank, 0, end)) {
        break;
      }
      used = firstSlot;
    }
    while (used > 0 && Identifier.isBlank(slots, loadSlot(used - 1))) {
      used--;
    }
    return used;
  }

  /** Loads a slot and returns its index in {@link #slots}. */
  private int loadSlot(int slot) throws IOException {
    if (slot < firstSlot || slot >= firstSlot + SLOTS_WINDOW) {
      firstSlot = slot / SLOTS_WINDOW * SLOTS_WINDOW;
      long offset = SegmentHeader.SLOTS_OFFSET + (long) firstSlot * Identifier.BYTES;
      Layout.readFully(file, offset, slots.clear());
      slots.clear();
    }
    return (slot - firstSlot) * Identifier.BYTES;
  }

  /** Loads a record and returns the length of its body; -1 if there is no record. */
  private int loadLength(int offset) throws IOException {
    if (!load(offset, EntryRecord.HEADER_BYTES)) {
      return -1;
    }
    int length = EntryRecord.claimedLength(window, (int) (offset - windowOffset));
    return length >= LogEntry.BODY_HEADER_BYTES
            && length <= EntryRecord.BODY_BYTES_MAX
            && load(offset, EntryRecord.recordLength(length))
        ? length
        : -1;
  }

  /** Whether no record was ever written at this offset. */
  private boolean isBlank(int offset, int bodyLength) throws IOException {
    if (bodyLength >= 0) {
      return false;
    }
    int size = (int) Math.min(EntryRecord.HEADER_BYTES, Math.max(0, fileLength - offset));
    if (!load(offset, size)) {
      return true;
    }
    int start = (int) (offset - windowOffset);
    return Arrays.equals(window, start, start + size, new byte[size], 0, size);
  }

  /** Loads bytes into the window; false if the file ends before. */
  private boolean load(int offset, int size) throws IOException {
    if ((long) offset + size > fileLength) {
      return false;
    }
    if (offset >= windowOffset && offset + size <= windowOffset + windowLength) {
      return true;
    }
    if (window.length < size) {
      window = new byte[size];
    }
    windowOffset = offset;
    ByteBuffer in = ByteBuffer.wrap(window);
    Layout.readFully(file, offset, in);
    windowLength = in.remaining();
    return windowLength >= size;
  }

  String name() {
    return name;
  }

  SegmentHeader header() {
    return header;
  }

  /** All damage, in order. */
  List<Finding> findings() {
    return findings;
  }

  /** Intact entries that are not commands, in order. */
  List<LogEntry> records() {
    return records;
  }

  /** All entries, including damaged ones. */
  LogIdentifiers entries() {
    return entries;
  }

  int count() {
    return entries.size();
  }

  /** The offset of each record, and of the end. */
  int[] offsets() {
    return Arrays.copyOf(offsets, count() + 1);
  }
}
