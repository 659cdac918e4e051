package io.quorate.recipes.queue.internal;

import io.quorate.client.Move;
import io.quorate.client.Op;
import io.quorate.client.QuotaExceededException;
import io.quorate.data.CreateMode;
import io.quorate.recipes.internal.stored.StoredFormat;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The znodes of a queue, and the operations that move an item between them. Each item is one znode,
 * whose name ends with its {@link Ticket}.
 *
 * <pre>
 * queue-format                    the version of this layout
 * items/ready/TICKET              can be taken from its time on
 * items/behind/KEY.SERIAL.TICKET  waits for an earlier item of its key
 * items/dead/ID.TICKET            a dead letter; ID is the serial if the producer chose no id
 * held/CONSUMER.TICKET            belongs to a consumer
 * held/CONSUMER.+NUMBER.TICKET    the same, after a put has followed an offer
 * keys/KEY                        exists while an item of this key is ready, held or dead
 * ids/ID                          prevents a duplicate; expires after its item is finished
 * returns/SERIAL                  an item that has come back from a consumer, with the cause
 * consumers/CONSUMER              ephemeral, with the name of the client
 * idle/PLACE                      ephemeral; the line of the consumers that wait for work
 * offer                           ephemeral; the address of an idle consumer, for the next put
 * reserve/NUMBER                  makes room for a consumer if a quota is used up
 * paused                          exists while no item may be taken
 * relays/SOURCE                   the last batch of an outbox
 * </pre>
 */
public final class QueueLayout {
  /** The child that marks a path as a queue. */
  public static final String FORMAT = "queue-format";

  /** The version of the state machine that has the operations of a queue. */
  static final int NEEDED_VERSION = 2;

  static final int CONSUMER_CHARS = 16;
  static final StoredFormat STORED =
      new StoredFormat("The queue", 1, "If nobody else uses this path, run: quorate set PATH 1");

  private static final int CAUSE_BYTES_MAX = 600;
  private static final int ITEM_FOLDERS = 3;
  private static final int BEHIND_PREFIX_CHARS = Ticket.TOKEN_CHARS + Ticket.SERIAL_CHARS + 2;
  private static final String ENDS_PREFIX = ".";
  private static final String BEGINS_OFFER = "+";

  final String root;
  final String format;
  final String items;
  final String ready;
  final String behind;
  final String dead;
  final String held;
  final String keys;
  final String ids;
  final String returns;
  final String consumers;
  final String idle;
  final String offer;
  final String reserve;
  final String paused;

  public QueueLayout(String root) {
    this.root = root;
    format = root + "/" + FORMAT;
    items = root + "/items";
    ready = items + "/ready";
    behind = items + "/behind";
    dead = items + "/dead";
    held = root + "/held";
    keys = root + "/keys";
    ids = root + "/ids";
    returns = root + "/returns";
    consumers = root + "/consumers";
    idle = root + "/idle";
    offer = root + "/offer";
    reserve = root + "/reserve";
    paused = root + "/paused";
  }

  /** Returns the folder for the states of outboxes. Its users create it. */
  public String relays() {
    return root + "/relays";
  }

  /** Returns the folders below the root, each after its parent. */
  List<String> folders() {
    return List.of(items, ready, behind, dead, held, keys, ids, returns, consumers, idle, reserve);
  }

  // ---- names

  /** Returns the beginning of the names that belong to a consumer, a key or an id. */
  static String prefix(String owner) {
    return owner + ENDS_PREFIX;
  }

  /** Returns the consumer of a held item; empty for a foreign znode. */
  static String holderOf(String name) {
    return name.startsWith(ENDS_PREFIX, CONSUMER_CHARS) ? name.substring(0, CONSUMER_CHARS) : "";
  }

  /** Returns the ticket in the name of a held or dead item. */
  static Ticket ticketAfterPrefix(String name) {
    return Ticket.of(name.substring(prefixChars(name)));
  }

  private static int prefixChars(String name) {
    int owner = name.indexOf(ENDS_PREFIX) + 1;
    return name.startsWith(BEGINS_OFFER, owner) ? name.indexOf(ENDS_PREFIX, owner) + 1 : owner;
  }

  /** Returns the beginning of the name of the item that one offer of a consumer gets. */
  static String address(String consumer, long number) {
    return prefix(consumer) + prefix(BEGINS_OFFER + Long.toHexString(number));
  }

  /** Returns the ticket in the name of an item that waits behind its key. */
  static Ticket ticketBehind(String name) {
    return Ticket.of(name.substring(Math.min(name.length(), BEHIND_PREFIX_CHARS)));
  }

  String returnOf(String serial) {
    return returns + "/" + serial;
  }

  // ---- put

  /** Returns the operation that fails for a duplicate. */
  Op claimId(String id) {
    return Op.create(ids + "/" + id, null);
  }

  /** Creates an item. One with a key stays behind it until {@link #admit}. */
  Op create(NewItem item, @Nullable String key, @Nullable String id) {
    String folder = key == null ? ready + "/" : behind + "/" + prefix(key) + prefix("{serial}");
    return Op.createStamped(
        folder + Ticket.template(item, key, id),
        new Envelope(item.id(), item.key(), item.payload()).encode(),
        item.delay(),
        item.notBefore());
  }

  /** Returns the serial in a path that {@link #create} has made. */
  static String serialOf(String created, boolean hasKey) {
    int name = created.lastIndexOf('/') + 1;
    return Ticket.serialAt(created, name + (hasKey ? BEHIND_PREFIX_CHARS : 0));
  }

  /** Makes the first item of a key ready, unless an earlier one is under way. */
  Op admit(String key) {
    return Op.move(nextOf(key).claiming(keys + "/" + key));
  }

  /** The item is dated now, so that keys take turns. */
  private Move nextOf(String key) {
    return Move.first(behind, ready)
        .ranges(List.of(new Move.Range(prefix(key), "")))
        .rename(BEHIND_PREFIX_CHARS, "")
        .dueAfter(Duration.ZERO);
  }

  List<Op> checkLimits(QueueLimits limits, boolean withIds) {
    Op count = Op.checkSize(items, limits.items() + ITEM_FOLDERS, Long.MAX_VALUE);
    Op bytes = Op.checkSize(root, Long.MAX_VALUE, limits.bytes());
    return withIds
        ? List.of(count, bytes, Op.checkSize(ids, limits.ids(), Long.MAX_VALUE))
        : List.of(count, bytes);
  }

  /** Describes the limit that a check of {@link #checkLimits} has found exceeded. */
  String describe(QuotaExceededException exceeded) {
    String finding;
    if (exceeded.path().equals(items)) {
      finding =
          "is limited to %d items, and with the new ones it would have %d. Dead letters count too. Try again later, add consumers, or raise capacity."
              .formatted(exceeded.limit() - ITEM_FOLDERS, exceeded.found() - ITEM_FOLDERS);
    } else if (exceeded.path().equals(ids)) {
      finding =
          "can remember at most %d ids. Try again later, shorten rememberIds, or raise capacity."
              .formatted(exceeded.limit());
    } else {
      finding =
          "is limited to %d bytes, and with the new items it would have %d. Dead letters count too. Try again later, add consumers, or raise capacityBytes."
              .formatted(exceeded.limit(), exceeded.found());
    }
    return "The queue " + root + " is full, so nothing was put. It " + finding;
  }

  // ---- offers

  /** Gives the first due item to the consumer that has made an offer. Retries are left out. */
  Op followOffer() {
    List<Move.Range> lanes =
        IntStream.rangeClosed(0, Ticket.PRIORITY_MAX)
            .mapToObj(rank -> Ticket.lane(Ticket.Kind.FRESH, Ticket.PRIORITY_MAX - rank))
            .map(lane -> new Move.Range(lane, ""))
            .toList();
    return Op.move(Move.first(ready, held).ranges(lanes).onlyDue().addressedBy(offer));
  }

  Op makeOffer(String address) {
    return Op.create(offer, address.getBytes(StandardCharsets.US_ASCII), CreateMode.EPHEMERAL);
  }

  /** Deletes the offer, or returns the item that it has got to its former place. */
  Op withdrawOffer(String address) {
    return Op.move(only(held, address, ready).rename(address.length(), "").passing(offer));
  }

  // ---- take and settle

  Op take(String consumer, List<Move.Range> lanes, int count) {
    return Op.move(
        Move.first(ready, held)
            .ranges(lanes)
            .limit(count)
            .onlyDue()
            .rename(0, prefix(consumer))
            .withData()
            .unless(paused));
  }

  ItemChange acknowledge(String name, Ticket ticket, QueueLimits limits) {
    return remove(ItemChange.ACKED, held + "/" + name, ticket, true, limits.idMemory());
  }

  /**
   * Deletes an item with its records.
   *
   * @param isFirstOfKey whether the next item of its key follows
   */
  ItemChange remove(
      String outcome, String path, Ticket ticket, boolean isFirstOfKey, Duration idMemory) {
    String key = ticket.key();
    List<Op> required =
        key != null && isFirstOfKey
            ? List.of(Op.delete(path), Op.move(nextOf(key).passing(keys + "/" + key)))
            : List.of(Op.delete(path));
    List<Op> optional = new ArrayList<>(0);
    if (ticket.hasReturned()) {
      optional.add(Op.delete(returnOf(ticket.serial())));
    }
    if (ticket.hasIdRecord()) {
      String id = ids + "/" + ticket.id();
      optional.add(idMemory.toMillis() == 0 ? Op.delete(id) : Op.setExpiry(id, idMemory));
    }
    return new ItemChange(outcome, required, optional);
  }

  /** Returns an item that no handler has seen to its former place. */
  ItemChange giveBack(String name) {
    Move move = only(held, name, ready).rename(prefixChars(name), "");
    return new ItemChange("released", List.of(Op.move(move)), List.of());
  }

  /** Returns an item to its former place, without counting the attempt. */
  ItemChange release(String name, Ticket ticket) {
    Ticket next = ticket.returned(ticket.kind(), ticket.usedAttempts());
    Move move = only(held, name, ready).rename(name.length(), next.name());
    List<Op> records = ticket.hasReturned() ? List.of() : record(ticket, "");
    return new ItemChange("released", moveExisting(held, name, move), records);
  }

  /** The second operation moves the item, and so returns its new name. */
  ItemChange retry(String name, Ticket ticket, String cause, Duration pause) {
    Ticket next = ticket.returned(Ticket.Kind.RETRY, ticket.attempt());
    Move move = only(held, name, ready).rename(name.length(), next.name()).dueAfter(pause);
    return new ItemChange(
        ItemChange.RETRIED, moveExisting(held, name, move), record(ticket, cause));
  }

  ItemChange suspect(String name, Ticket ticket, int usedAttempts, String cause) {
    Ticket next = ticket.returned(Ticket.Kind.SUSPECT, usedAttempts);
    Move move = only(held, name, ready).rename(name.length(), next.name());
    return new ItemChange("recovered", moveExisting(held, name, move), record(ticket, cause));
  }

  /** Makes a dead letter, which stays the first item of its key. */
  ItemChange bury(String name, Ticket ticket, String cause) {
    String next =
        prefix(Objects.requireNonNullElse(ticket.id(), ticket.serial()))
            + ticket.returned(Ticket.Kind.FRESH, ticket.attempt()).name();
    Move move = only(held, name, dead).rename(name.length(), next);
    return new ItemChange(ItemChange.DEAD, moveExisting(held, name, move), record(ticket, cause));
  }

  ItemChange requeue(String name) {
    Ticket next = ticketAfterPrefix(name).returned(Ticket.Kind.FRESH, 0);
    Move move = only(dead, name, ready).rename(name.length(), next.name()).dueAfter(Duration.ZERO);
    return new ItemChange("requeued", moveExisting(dead, name, move), List.of());
  }

  private static Move only(String from, String name, String to) {
    return Move.first(from, to).ranges(List.of(new Move.Range(name, "")));
  }

  private static List<Op> moveExisting(String folder, String name, Move move) {
    return List.of(Op.check(folder + "/" + name, -1), Op.move(move));
  }

  /** The record also shows by its name alone that the item can be delivered again. */
  private List<Op> record(Ticket ticket, String cause) {
    String path = returnOf(ticket.serial());
    ByteBuffer bytes = ByteBuffer.allocate(CAUSE_BYTES_MAX);
    StandardCharsets.UTF_8
        .newEncoder()
        .onMalformedInput(CodingErrorAction.REPLACE)
        .encode(CharBuffer.wrap(cause), bytes, true);
    Op create = Op.create(path, Arrays.copyOf(bytes.array(), bytes.position()));
    return ticket.hasReturned() ? List.of(Op.delete(path), create) : List.of(create);
  }

  /** Begins a pause, and deletes the offer if there is one. */
  List<Op> pause() {
    return List.of(
        Op.create(paused, null), Op.move(Move.first(held, ready).limit(0).passing(offer)));
  }

  /** Ends a pause. A child of the ready folder comes and goes, which wakes the idle consumers. */
  List<Op> resume() {
    String signal = ready + "/resumed";
    return List.of(Op.delete(paused), Op.create(signal, null), Op.delete(signal));
  }
}
