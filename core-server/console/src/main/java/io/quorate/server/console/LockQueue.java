package io.quorate.server.console;

import io.quorate.data.ZnodePath;
import io.quorate.recipes.internal.SequentialNames;
import io.quorate.server.tree.FoundZnode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The requests for a lock, a semaphore or a leadership, in the order in which they came. It
 * understands the znodes of our recipes and those of Curator and kazoo.
 */
final class LockQueue {
  /** After the loss of a holder, nobody gets the lock until this znode has expired. */
  static final String DELAY_MARKER = "held";

  /** Common prefixes of the names of requests. */
  static final List<String> REQUEST_PREFIXES =
      List.of("_c_", "lock-", "participant-", "permits-", "read-", "write-");

  private static final int REQUESTS_MAX = 100_000;
  private static final int DIGITS = 10;

  enum Kind {
    LOCK,
    READ_WRITE_LOCK,
    SEMAPHORE,
    ELECTION
  }

  /**
   * @param name of its znode
   * @param mode "read", "write", a number of permits, or empty
   */
  record Request(String name, Kind kind, String mode, int number) {
    /**
     * Matches the part before the number: anything that ends in {@code lock-} (kazoo: {@code
     * __lock__} or {@code __rlock__}), or one of the other labels. Curator puts {@code _c_UUID-}
     * before a label.
     */
    private static final Pattern NAME =
        Pattern.compile(
            "(?:.*(?=lock-|__r?lock__)|_c_[-0-9a-f]{36}-)?"
                + "(lock-|__r?lock__|participant-|latch-|read-|write-|__READ__|__WRIT__|permits-([0-9]{1,9})-)");

    /** Returns null if a znode with this name is no request. */
    static @Nullable Request parse(String name) {
      if (name.length() < DIGITS || !Character.isDigit(name.charAt(name.length() - DIGITS + 1))) {
        return null; // much faster than the pattern
      }
      Matcher matcher = NAME.matcher(name);
      Integer number = matcher.lookingAt() ? SequentialNames.number(matcher.group(), name) : null;
      if (number == null) {
        return null;
      }
      return switch (matcher.group(1)) {
        case "lock-", "__lock__" -> new Request(name, Kind.LOCK, "", number);
        case "participant-", "latch-" -> new Request(name, Kind.ELECTION, "", number);
        case "read-", "__READ__", "__rlock__" ->
            new Request(name, Kind.READ_WRITE_LOCK, "read", number);
        case "write-", "__WRIT__" -> new Request(name, Kind.READ_WRITE_LOCK, "write", number);
        default -> new Request(name, Kind.SEMAPHORE, matcher.group(2), number);
      };
    }
  }

  /** The numbers may have wrapped around, so their difference decides. */
  private final TreeSet<Request> requests =
      new TreeSet<>((one, other) -> one.number() - other.number());

  private final List<String> turns;
  private final long permits;
  private Kind kind = Kind.LOCK;
  private boolean isDelayed;

  LockQueue(ReadableTree tree, String path) {
    for (String name : tree.children(path, REQUESTS_MAX)) {
      Request request = Request.parse(name);
      if (request != null) {
        add(request);
      }
    }
    // With a policy, a client first waits in "turns". When its turn comes, it also requests the
    // lock, under a name that begins with that of its turn. Such a client must not count twice.
    List<Request> front = first(2);
    turns =
        tree.children(ZnodePath.child(path, "turns"), REQUESTS_MAX).stream()
            .filter(turn -> front.stream().noneMatch(each -> each.name().startsWith(turn + ".")))
            .map(turn -> "turns/" + turn)
            .toList();
    FoundZnode marker = tree.at(ZnodePath.child(path, DELAY_MARKER));
    isDelayed = marker != null && marker.dueMillis() != 0;
    FoundZnode directory = tree.at(path);
    String limit =
        directory == null
            ? ""
            : Value.plainPreview(ReadableTree.dataOf(directory)).split(" ", 2)[0];
    permits = limit.matches("[0-9]{1,10}") ? Long.parseLong(limit) : 1;
  }

  void add(Request request) {
    requests.add(request);
    kind = request.kind();
  }

  void remove(Request request) {
    requests.remove(request);
  }

  void setDelayed(boolean delayed) {
    isDelayed = delayed;
  }

  Kind kind() {
    return kind;
  }

  int size() {
    return requests.size() + turns.size();
  }

  /** Returns the relative paths of the requests that wait by a {@code LockPolicy}, in any order. */
  List<String> turns() {
    return turns;
  }

  /** Returns the first requests, the holders among them. */
  List<Request> first(int count) {
    return requests.stream().limit(count).toList();
  }

  /** Returns the requests that hold the lock. */
  List<Request> holders() {
    List<Request> holders = new ArrayList<>();
    long left = permits;
    for (Request request : requests) {
      left -= request.kind() == Kind.SEMAPHORE ? Long.parseLong(request.mode()) : 0;
      boolean holds =
          switch (request.kind()) {
            case LOCK, ELECTION, READ_WRITE_LOCK ->
                holders.isEmpty()
                    || (request.mode().equals("read") && holders.get(0).mode().equals("read"));
            case SEMAPHORE -> left >= 0;
          };
      if (!holds || isDelayed) {
        break;
      }
      holders.add(request);
    }
    return holders;
  }
}
