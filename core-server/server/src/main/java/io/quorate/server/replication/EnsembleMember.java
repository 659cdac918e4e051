package io.quorate.server.replication;

/**
 * A server of the ensemble.
 *
 * @param id not negative, and unique in the ensemble
 * @param voter whether it counts towards quorums; observers do not
 * @param incarnation which incarnation of its data directory votes and acks under this membership;
 *     0 as long as it is not known
 * @param host where its peers reach it
 * @param peerPort where its peers reach it
 */
public record EnsembleMember(int id, boolean voter, long incarnation, String host, int peerPort) {
  /** Stands for no server, for example as the id of a missing leader. */
  public static final int NOBODY = -1;

  public EnsembleMember {
    if (id < 0) {
      throw new IllegalArgumentException("server id must not be negative, found " + id);
    }
    if (peerPort < 0 || peerPort > 65535) {
      throw new IllegalArgumentException("peer port must be in [0, 65535], found " + peerPort);
    }
  }

  String describe() {
    return "%d=%s:%d%s".formatted(id, host, peerPort, voter ? "" : " (observer)");
  }

  /** Returns this server as a voter in that incarnation. */
  EnsembleMember promoted(long newIncarnation) {
    return new EnsembleMember(id, true, newIncarnation, host, peerPort);
  }

  /** Returns this server as an observer. */
  EnsembleMember demoted() {
    return new EnsembleMember(id, false, 0, host, peerPort);
  }

  /** Returns this server with the address of another one. */
  EnsembleMember withAddressOf(EnsembleMember other) {
    return new EnsembleMember(id, voter, incarnation, other.host, other.peerPort);
  }

  /** The same server with another incarnation. */
  public EnsembleMember withIncarnation(long newIncarnation) {
    return new EnsembleMember(id, voter, newIncarnation, host, peerPort);
  }
}
