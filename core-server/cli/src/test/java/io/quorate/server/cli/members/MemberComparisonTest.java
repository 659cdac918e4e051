package io.quorate.server.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ServerStatus;
import io.quorate.server.config.ServerList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: {@code member list} shows whether a server votes at each step of a change. Method: a
 * constructed status, because real servers pass some steps within milliseconds.
 */
class MemberComparisonTest {
  private static final long MEMBERS_ZXID = 5;

  @ParameterizedTest
  @CsvSource({
    "voter, participant, voter",
    "voter, observer, voter",
    "voter, removed, leaving",
    "observer, participant, learner",
    "observer, observer, observer",
    "observer, removed, observer"
  })
  void role_tellsWhetherAServerStillVotes(String present, String wanted, String shown) {
    String second = wanted.equals("removed") ? "" : "server.2=zk2:2888:3888:" + wanted + "\n";
    ServerList list =
        ServerList.parse("server.1=zk1:2888:3888:participant\n" + second + "version=1");

    MemberComparison members = new MemberComparison(list, leaderWithPeer(present, "stream", 1));

    assertThat(members.table().members())
        .extracting(MemberComparison.Row::role)
        .containsExactly("voter", shown);
  }

  /** The leader may have promoted the learner just before it applied the request. */
  @ParameterizedTest
  @CsvSource({"4, true", "6, false"})
  void roles_areFinalOnlyInAMembershipThatIsNewerThanTheRequest(long request, boolean isFinal) {
    ServerList list = ServerList.parse("server.1=zk1:2888:3888:participant\nversion=" + request);

    MemberComparison members = new MemberComparison(list, leaderWithPeer("observer", "stream", 9));

    assertThat(members.followsTheRequest()).isEqualTo(isFinal);
  }

  private static ServerStatus leaderWithPeer(String role, String state, long zxid) {
    List<ServerStatus.Peer> peers =
        List.of(new ServerStatus.Peer(2, role, true, state, role.equals("voter"), 1, 0));
    return new ServerStatus(
        1,
        "leader",
        1,
        1,
        true,
        zxid,
        zxid,
        0,
        0,
        0,
        0,
        0,
        0,
        zxid,
        zxid,
        0,
        0,
        0,
        0,
        0,
        2,
        2,
        "",
        "",
        peers,
        List.of(),
        1,
        1,
        MEMBERS_ZXID,
        ServerStatus.Host.NONE);
  }
}
