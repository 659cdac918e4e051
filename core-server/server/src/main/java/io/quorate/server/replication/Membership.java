package io.quorate.server.replication;

import io.quorate.server.base.ByteWriter;
import io.quorate.server.base.Invariant;
import io.quorate.server.replication.quorum.Majority;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of the ensemble as of one log entry.
 *
 * @param zxid of that entry; 0 if the members come from the configuration
 * @param members sorted by id, no id twice
 * @param reconfigured whether an operator has changed the members since the founding. From then on,
 *     servers connect to these addresses as well as to those in their configuration
 * @param removed former members. The others still connect to them, so that a server that was down
 *     learns of its removal
 */
public record Membership(
    long zxid, List<EnsembleMember> members, boolean reconfigured, List<EnsembleMember> removed) {
  /** The most members and removed servers together. */
  public static final int SERVERS_MAX = 255;

  private static final int HOST_BYTES_MAX = 255;

  public Membership {
    members = sortedById(members);
    removed = sortedById(removed);
  }

  /** Creates a membership that no operator has changed. */
  public Membership(long zxid, List<EnsembleMember> members) {
    this(zxid, members, false, List.of());
  }

  private static List<EnsembleMember> sortedById(List<EnsembleMember> members) {
    List<EnsembleMember> sorted = new ArrayList<>(members);
    sorted.sort(Comparator.comparingInt(EnsembleMember::id));
    for (int i = 1; i < sorted.size(); i++) {
      if (sorted.get(i).id() == sorted.get(i - 1).id()) {
        throw new IllegalArgumentException("server id " + sorted.get(i).id() + " is used twice");
      }
    }
    return List.copyOf(sorted);
  }

  /** The member with that id, or null. */
  public @Nullable EnsembleMember member(int id) {
    for (int i = 0; i < members.size(); i++) { // asked for every message: no iterator
      if (members.get(i).id() == id) {
        return members.get(i);
      }
    }
    return null;
  }

  public boolean isVoter(int id) {
    EnsembleMember member = member(id);
    return member != null && member.voter();
  }

  /** Whether the server is a voter with this incarnation, so that its votes and acks count. */
  public boolean counts(int id, long incarnation) {
    EnsembleMember member = member(id);
    return member != null
        && member.voter()
        && incarnation != 0
        && member.incarnation() == incarnation;
  }

  /**
   * Whether the server is a voter with one of these incarnations.
   *
   * @param incarnations the present incarnation and those that it continues
   */
  public boolean counts(int id, List<Long> incarnations) {
    for (long incarnation : incarnations) {
      if (counts(id, incarnation)) {
        return true;
      }
    }
    return false;
  }

  public int voterCount() {
    return (int) members.stream().filter(EnsembleMember::voter).count();
  }

  /** Smallest number of voters that is a majority of them. */
  public int majority() {
    return Majority.size(voterCount());
  }

  /** Whether both name the same servers in the same roles. Their addresses may differ. */
  public boolean isConfiguredLike(Membership other) {
    return roles().equals(other.roles());
  }

  private Map<Integer, Boolean> roles() {
    return members.stream().collect(Collectors.toMap(EnsembleMember::id, EnsembleMember::voter));
  }

  /** Each server with its address, for operators. */
  String describe() {
    return members.stream().map(EnsembleMember::describe).toList().toString();
  }

  /** Whether the server is a member, or a removed one that the members still connect to. */
  boolean lists(int id) {
    return member(id) != null || removed.stream().anyMatch(server -> server.id() == id);
  }

  /** Returns the last membership of an ensemble that stops for good. No entry can replace it. */
  Membership dissolved() {
    return at(Long.MAX_VALUE);
  }

  boolean isDissolved() {
    return zxid == Long.MAX_VALUE;
  }

  /** The same members as of another entry. */
  public Membership at(long newZxid) {
    return new Membership(newZxid, members, reconfigured, removed);
  }

  /** The same members with the incarnation of one changed. */
  public Membership withIncarnation(int id, long incarnation) {
    return with(Invariant.present(member(id), "not a member").withIncarnation(incarnation));
  }

  /** Returns a copy in which a server replaces the member with its id. */
  Membership with(EnsembleMember server) {
    List<EnsembleMember> changed =
        members.stream().map(member -> member.id() == server.id() ? server : member).toList();
    return new Membership(zxid, changed, reconfigured, removed);
  }

  /**
   * Fixed layout: zxid 8, reconfigured 1, the members and the removed servers. A list is its count
   * 1, then per server id 4, voter 1, incarnation 8, port 2, host length 1, host (UTF-8).
   */
  public byte[] encode() {
    ByteWriter out = new ByteWriter(64).putLong(zxid).putBoolean(reconfigured);
    encode(members, out);
    encode(removed, out);
    return out.toBytes();
  }

  private static void encode(List<EnsembleMember> members, ByteWriter out) {
    Invariant.check(members.size() <= SERVERS_MAX, "a list of %d servers", members.size());
    out.putByte(members.size());
    for (EnsembleMember member : members) {
      byte[] host = member.host().getBytes(StandardCharsets.UTF_8);
      if (host.length > HOST_BYTES_MAX) {
        throw new IllegalArgumentException(
            "host name over " + HOST_BYTES_MAX + " bytes: " + member.host());
      }
      out.putInt(member.id()).putBoolean(member.voter()).putLong(member.incarnation());
      out.putByte(member.peerPort() >>> 8).putByte(member.peerPort());
      out.putByte(host.length).putRaw(host);
    }
  }

  /**
   * Reads an encoded membership and advances the buffer.
   *
   * @throws IllegalArgumentException if the bytes are invalid
   */
  public static Membership decode(ByteBuffer in) {
    try {
      long zxid = in.getLong();
      boolean reconfigured = decodeBoolean("reconfigured", in);
      List<EnsembleMember> members = decodeMembers(in);
      List<EnsembleMember> removed = decodeMembers(in);
      return new Membership(zxid, members, reconfigured, removed);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("membership ends too early", e);
    }
  }

  private static List<EnsembleMember> decodeMembers(ByteBuffer in) {
    int count = in.get() & 0xFF;
    List<EnsembleMember> members = new ArrayList<>();
    for (int i = 0, previous = EnsembleMember.NOBODY; i < count; i++) {
      int id = in.getInt();
      if (id <= previous) {
        throw new IllegalArgumentException("id above " + previous + " expected, found " + id);
      }
      previous = id;
      boolean voter = decodeBoolean("voter", in);
      long incarnation = in.getLong();
      int port = in.getShort() & 0xFFFF;
      byte[] host = new byte[in.get() & 0xFF];
      in.get(host);
      members.add(new EnsembleMember(id, voter, incarnation, decodeHost(host), port));
    }
    return members;
  }

  private static boolean decodeBoolean(String name, ByteBuffer in) {
    int value = in.get();
    if (value != 0 && value != 1) {
      throw new IllegalArgumentException(name + " of 0 or 1 expected, found " + value);
    }
    return value == 1;
  }

  /** Rejects invalid UTF-8, because replacing bytes would change the host name. */
  private static String decodeHost(byte[] host) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(host)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("host name in UTF-8 expected, found " + e, e);
    }
  }
}
