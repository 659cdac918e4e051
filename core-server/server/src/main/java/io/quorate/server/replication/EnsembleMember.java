package io.quorate.server.replication;

import java.nio.ByteBuffer;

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

  private static final int ONE_BYTE_ID_MAX = 255;

  public EnsembleMember {
    if (id < 0) {
      throw new IllegalArgumentException("server id must not be negative, found " + id);
    }
    if (peerPort < 0 || peerPort > 65535) {
      throw new IllegalArgumentException("peer port must be in [0, 65535], found " + peerPort);
    }
  }

  /** Returns whether an id is from 1 to 255. Earlier releases know only these ids. */
  public static boolean fitsOneByte(int id) {
    return id >= 1 && id <= ONE_BYTE_ID_MAX;
  }

  /** Encodes an id as one byte if it fits, and otherwise as a zero byte and four more. */
  public static byte[] encodeId(int id) {
    return fitsOneByte(id)
        ? new byte[] {(byte) id}
        : ByteBuffer.allocate(1 + Integer.BYTES).put((byte) 0).putInt(id).array();
  }

  /**
   * Reads an id that {@link #encodeId} has encoded.
   *
   * @throws IllegalArgumentException if the bytes are invalid or end too early
   */
  public static int decodeId(ByteBuffer in) {
    int first = in.hasRemaining() ? in.get() & 0xFF : 0;
    if (first != 0) {
      return first;
    }
    int id = in.remaining() < Integer.BYTES ? NOBODY : in.getInt();
    if (id < 0 || fitsOneByte(id)) {
      throw new IllegalArgumentException("server id of 0 or above 255 expected, found " + id);
    }
    return id;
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
