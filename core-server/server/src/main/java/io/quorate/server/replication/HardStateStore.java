package io.quorate.server.replication;

import io.quorate.server.base.Invariant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The hard state in memory and on disk.
 *
 * <p>Decisions use {@link #current}, which binds this node at once. A message that depends on it is
 * sent after it is {@link #durable}. Epochs never decrease.
 */
final class HardStateStore {
  private static final HardState NONE = new HardState(0, 0, 0, 0, null);

  /**
   * @param role that asked for the save
   * @param then what that role does next
   */
  private record Pending(HardState hardState, Role role, Runnable then) {}

  private final NodeState node;
  private final Deque<Pending> pending = new ArrayDeque<>();
  private HardState current = NONE;
  private HardState durable = NONE;

  /** Whether this server was removed, and another machine has been added with its id. */
  private boolean replaced;

  HardStateStore(NodeState node) {
    this.node = node;
  }

  void recover(@Nullable HardState hardState) {
    current = hardState == null ? NONE : hardState;
    durable = current;
  }

  HardState current() {
    return current;
  }

  HardState durable() {
    return durable;
  }

  boolean isSaving() {
    return !pending.isEmpty();
  }

  /**
   * Binds this node at once, and saves.
   *
   * @param then runs when the hard state is durable, unless the role has changed by then
   */
  void save(HardState hardState, Runnable then) {
    Invariant.check(
        hardState.epoch() >= current.epoch(),
        "promises epoch %d after %d",
        hardState.epoch(),
        current.epoch());
    Invariant.check(hardState.incarnation() != 0, "hard state without an incarnation");
    current = hardState;
    pending.add(new Pending(hardState, node.role(), then));
    node.emit(new Effect.SaveHardState(hardState));
  }

  /** Promises {@code epoch} to a candidate or leader. */
  void vote(long epoch, int votedFor, Runnable then) {
    save(current.withVote(epoch, votedFor), then);
  }

  /**
   * Keeps a membership that is known to be committed, if it is newer. It may prove that this data
   * directory is older than what the server had promised or acknowledged.
   */
  void learn(Membership committed) {
    Membership known = current.membership();
    if (known != null && committed.zxid() <= known.zxid()) {
      return;
    }
    if (known != null && node.config.staysWhenRemoved()) {
      replaced |= namesAnotherMachine(committed, known);
      if (replaced) {
        return; // the disk keeps the removal, so that no later start takes part either
      }
      if (known.member(node.id()) != null && committed.member(node.id()) == null) {
        node.notice(Diagnosis.WAITS_AS_REMOVED);
      }
    }
    if (known != null && !committed.isConfiguredLike(known)) {
      node.remark("the members are now " + committed.describe());
    }
    if (known != null
        && isNamedIn(known)
        && committed.isVoter(node.id())
        && !isNamedIn(committed)) {
      node.notice(
          "this data directory lacks entries that server "
              + node.id()
              + " has acknowledged: it was restored or copied, or lost files. The server does not"
              + " vote until a leader has synchronized it. If nobody restored the directory, look"
              + " for a second server that runs on a copy of it");
    }
    save(current.withMembership(committed, node.id()), () -> {});
  }

  /** Whether the id of this removed server has returned at an address that it never had. */
  private boolean namesAnotherMachine(Membership committed, Membership known) {
    EnsembleMember added = committed.member(node.id());
    return added != null
        && known.member(node.id()) == null
        && Stream.concat(known.removed().stream(), node.config.configured().members().stream())
            .noneMatch(own -> own.id() == node.id() && own.equals(own.withAddressOf(added)));
  }

  boolean isReplaced() {
    return replaced;
  }

  private boolean isNamedIn(Membership membership) {
    return membership.counts(node.id(), current.incarnations());
  }

  /** The oldest save is durable. Returns what has to be done next. */
  Runnable saved() {
    Pending first = Invariant.present(pending.poll(), "a hard state was saved unasked");
    durable = first.hardState();
    return first.role() == node.role() ? first.then() : () -> {};
  }
}
