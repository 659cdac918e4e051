package io.quorate.server.replication;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node must never forget: its identity, the epoch that it promised, and its vote. Nothing of
 * it leaves the node before both slots of the superblock contain it.
 *
 * @param clusterId the ensemble it belongs to; 0 = none yet
 * @param incarnation this incarnation of the data directory, drawn at random by each start; never 0
 *     once the server belongs to an ensemble
 * @param earlier incarnations that this one continues, oldest first. The list begins with the
 *     incarnation that {@code membership} names; a server whose incarnation is not named there
 *     continues nothing
 * @param epoch the greatest epoch it has promised to (accepted epoch); never decreases
 * @param votedFor the candidate or leader that got the promise; meaningless before the first vote
 * @param membership the newest membership known to be committed; null before founding completed
 */
public record HardState(
    long clusterId,
    long incarnation,
    List<Long> earlier,
    long epoch,
    int votedFor,
    @Nullable Membership membership) {
  /**
   * So many starts in a row may fail to reach a leader. A server that exceeds this may have to be
   * taken in again like a wiped one.
   */
  public static final int EARLIER_MAX = 1_000;

  public HardState {
    earlier = List.copyOf(earlier);
  }

  /** Of an incarnation that continues no other. */
  public HardState(
      long clusterId, long incarnation, long epoch, int votedFor, @Nullable Membership membership) {
    this(clusterId, incarnation, List.of(), epoch, votedFor, membership);
  }

  /** The same data directory after the next start. */
  public HardState inNewIncarnation(long newIncarnation) {
    List<Long> incarnations =
        incarnation == 0 ? new ArrayList<>() : new ArrayList<>(incarnations());
    if (incarnations.size() > EARLIER_MAX) {
      incarnations.remove(1); // the first one is named by the membership, the last ones may be soon
    }
    return new HardState(clusterId, newIncarnation, incarnations, epoch, votedFor, membership);
  }

  /** The same with another vote. */
  HardState withVote(long newEpoch, int newVotedFor) {
    return new HardState(clusterId, incarnation, earlier, newEpoch, newVotedFor, membership);
  }

  /**
   * The same with a newer committed membership. If it names none of a voter's incarnations, the
   * voter has lost something that it had promised or acknowledged, and continues nothing.
   */
  HardState withMembership(Membership committed, int id) {
    EnsembleMember self = committed.member(id);
    // An observer keeps all its incarnations, because a promotion may already name any of them.
    int named = self == null || !self.voter() ? 0 : earlier.indexOf(self.incarnation());
    List<Long> continued = named < 0 ? List.of() : earlier.subList(named, earlier.size());
    return new HardState(clusterId, incarnation, continued, epoch, votedFor, committed);
  }

  /** The present incarnation and those that it continues. */
  public List<Long> incarnations() {
    return incarnations(earlier, incarnation);
  }

  static List<Long> incarnations(List<Long> earlier, long incarnation) {
    if (earlier.isEmpty()) {
      return List.of(incarnation);
    }
    List<Long> incarnations = new ArrayList<>(earlier);
    incarnations.add(incarnation);
    return incarnations;
  }
}
